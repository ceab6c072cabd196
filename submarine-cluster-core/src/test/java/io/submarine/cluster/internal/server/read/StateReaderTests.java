package io.submarine.cluster.internal.server.read;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class StateReaderTests {

	private static final long HISTORY = 7;

	private final StateReader reader = new StateReader(new Replica(ClusterState.empty("test", DefaultLimits.limits())),
			() -> HISTORY, new UnresponsiveNode(), Runnable::run, Runnable::run, Runnable::run, Duration.ofSeconds(1),
			() -> {
			}, new SimulatedScheduler().clock());

	@Test
	void queryReplyContainsTheHistoryIdEvenBeforeTheFirstCommandIsApplied() {
		Query all = Query.newBuilder().setList(ListQuery.getDefaultInstance()).build();
		assertThat(this.reader.query(all).getHistory()).isEqualTo(HISTORY);
	}

	@Test
	void scanPageContainsTheHistoryIdEvenBeforeTheFirstCommandIsApplied() {
		List<ScanPage> pages = new ArrayList<>();
		ScanRequest all = ScanRequest.newBuilder().setConsistency(Query.Consistency.LOCAL).build();
		this.reader.scan(all, new PageCollector(pages), Long.MAX_VALUE, () -> null).request(1);
		assertThat(pages).extracting(ScanPage::getHistory).containsExactly(HISTORY);
	}

	@Test
	void queryThatAwaitsADeletionProceedsAfterALimitedTime() {
		SimulatedScheduler time = new SimulatedScheduler();
		CommandBatch.Builder put = CommandBatch.newBuilder();
		put.addCommandsBuilder().getPutBuilder().setKey("k");
		ClusterState state = ClusterStateMachine.apply(ClusterState.empty("test", DefaultLimits.limits()), put.build())
			.state();
		StateReader delaying = new StateReader(new Replica(state), () -> HISTORY, new UnresponsiveNode(), Runnable::run,
				Runnable::run, Runnable::run, Duration.ofSeconds(1), () -> {
				}, time.clock());
		List<String> outcomes = new ArrayList<>();
		delaying.await(Query.newBuilder().setConsistency(Query.Consistency.LOCAL).setAwaitDeletion("k").build(), null,
				new PendingRead(Long.MAX_VALUE, () -> outcomes.add("proceeded"),
						(refusal) -> outcomes.add("rejected")));
		delaying.tick();
		assertThat(outcomes).isEmpty();
		time.advance(Duration.ofMillis(300));
		delaying.tick();
		assertThat(outcomes).containsExactly("proceeded");
	}

	private record PageCollector(List<ScanPage> pages) implements StreamReceiver<ScanPage> {

		@Override
		public void onNext(ScanPage page) {
			this.pages.add(page);
		}

		@Override
		public void onEnd() {
		}

		@Override
		public void onFailure(LinkException failure) {
			throw new AssertionError("The scan failed", failure);
		}

	}

	private static final class UnresponsiveNode implements ReadIndexSource {

		@Override
		public long extensionNanos() {
			return 0;
		}

		@Override
		public void readIndex(LongConsumer done) {
		}

		@Override
		public long lastApplied() {
			return 0;
		}

	}

}
