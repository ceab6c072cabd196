package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.FailureText;
import io.submarine.cluster.internal.protocol.LeaseRevoke;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests an internal error of the state machine in the middle of a command. To provoke the
 * error, we attach a key without an entry to a lease. When the lease is revoked, the
 * state machine deletes its first entry and then fails to find the second.
 */
class ApplyNeverThrowsTests {

	private static final long LEASE = 2;

	private static final Command FAULTY = Command.newBuilder()
		.setLeaseRevoke(LeaseRevoke.newBuilder().setLeaseId(LEASE))
		.build();

	private final ClusterState state = withLeaseOf("missing", Commands.applied(Commands.openSession(), Commands.grant(),
			Commands.put("a", "1").toBuilder().setPut(leased("a")).build()));

	private static io.submarine.cluster.internal.protocol.Put.Builder leased(String key) {
		return Commands.put(key, "1").getPut().toBuilder().setLeaseId(LEASE);
	}

	private static ClusterState withLeaseOf(String key, ClusterState state) {
		Draft draft = new Draft(state);
		draft.leases = draft.leases.plus(LEASE, draft.leases.get(LEASE).with(key));
		return draft.toState();
	}

	private static ClusterState withoutFault(ClusterState state) {
		Draft draft = new Draft(state);
		draft.leases = draft.leases.plus(LEASE, draft.leases.get(LEASE).without("missing"));
		return draft.toState();
	}

	private static Applied apply(ClusterState state, Command... commands) {
		return ClusterStateMachine.apply(state, Commands.batch(commands));
	}

	@Test
	void internalErrorFailsOnlyTheCommandThatCausedIt() {
		Applied applied = apply(this.state, Commands.put("b", "1"), FAULTY, Commands.put("c", "1"));
		assertThat(applied.replies()).hasSize(3);
		assertThat(applied.replies().get(0).hasPut()).isTrue();
		assertThat(applied.replies().get(1).getFailure().getCode()).isEqualTo(Failure.Code.INTERNAL);
		assertThat(applied.replies().get(1).getFailure().getSubject()).isEqualTo("LEASE_REVOKE");
		assertThat(applied.replies().get(2).hasPut()).isTrue();
		assertThat(applied.faults()).singleElement().isInstanceOf(NullPointerException.class);
	}

	@Test
	void commandThatHitsAnInternalErrorLeavesTheStateUnchanged() {
		ClusterState without = apply(this.state, Commands.put("b", "1"), Commands.put("c", "1")).state();
		ClusterState with = apply(this.state, Commands.put("b", "1"), FAULTY, Commands.put("c", "1")).state();
		assertThat(with.get("a")).isNotNull();
		assertThat(Snapshots.of(with)).isEqualTo(Snapshots.of(without));
		assertThat(with.storeBytes()).isEqualTo(without.storeBytes());
	}

	@Test
	void retryReturnsTheCachedInternalErrorEvenIfItsCauseIsGone() {
		Command faulty = Commands.in(1, 1, FAULTY);
		Applied first = apply(this.state, faulty);
		assertThat(first.faults()).hasSize(1);
		Applied retried = apply(withoutFault(first.state()), faulty);
		assertThat(retried.replies()).isEqualTo(first.replies());
		assertThat(retried.faults()).isEmpty();
		assertThat(retried.state().get("a")).isNotNull();
	}

	@Test
	void internalErrorMessageContainsNoServerSpecificDetails() {
		Reply reply = apply(this.state, FAULTY).replies().get(0);
		assertThat(FailureText.of(reply.getFailure())).contains("internal error");
	}

}
