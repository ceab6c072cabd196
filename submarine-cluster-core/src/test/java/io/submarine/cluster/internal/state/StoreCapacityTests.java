package io.submarine.cluster.internal.state;

import java.util.List;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.Transaction;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class StoreCapacityTests {

	private static final String TICKET = "_cluster/locks/job/!1";

	@Test
	void fullStoreRejectsAReadOnlyTransactionOnlyIfItsResultIsLarge() {
		ClusterState full = Commands.applied(Commands.openSession(),
				Commands.put(TICKET, 1000).toBuilder().setReservedKeys(true).build(),
				Command.newBuilder()
					.setConfigure(
							Configure.newBuilder().setLimits(DefaultLimits.limits().toBuilder().setMaxStoreBytes(1)))
					.build());
		List<Reply> replies = ClusterStateMachine
			.apply(full, Commands.batch(Commands.in(1, 1, reads(1)), Commands.in(1, 2, reads(100))))
			.replies();
		assertThat(replies.get(0).getTransaction().getResults(0).getGet().hasEntry()).isTrue();
		assertThat(replies.get(1).getFailure().getCode()).isEqualTo(Failure.Code.STORE_FULL);
	}

	private static Command reads(int count) {
		Transaction.Builder transaction = Transaction.newBuilder();
		for (int i = 0; i < count; i++) {
			transaction.addSuccess(Operation.newBuilder().setGet(Get.newBuilder().setKey(TICKET)));
		}
		return Command.newBuilder().setTransaction(transaction).build();
	}

}
