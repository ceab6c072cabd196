package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Collects fresh reports when an operator requests a recovery, and applies the rules of
 * {@link Recovery} to them.
 */
public record RecoveryCheck(VoterDriver driver, StorageAccess storage, ServerReports reports, Clock clock) {

	private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

	/**
	 * The maximum number of times that a recovery check polls the servers if a report
	 * lacks the position of the last log entry.
	 */
	private static final int RECOVERY_ROUNDS = 5;

	/**
	 * Checks whether this server may recover the cluster and continue as its only voter.
	 * Blocks until fresh reports have arrived or timed out.
	 * @return the reason why the recovery is rejected, or {@code null} if it is allowed
	 */
	public @Nullable String refusal(Collection<ServerAddress> lost) {
		if (this.storage.data().replaced()) {
			return VoterStep.REPLACED.message();
		}
		String diskProblem = this.reports.disk().problem();
		if (diskProblem != null) {
			return Reason.NO_DISK_SPACE_FOR_RECOVERY.with(diskProblem).message();
		}
		Map<ServerAddress, ServerReport> recent = awaitNewReports();
		for (int round = 1; round < RECOVERY_ROUNDS && recent.values().stream().anyMatch(Recovery::lacksLog); round++) {
			LockSupport.parkNanos(POLL_NANOS);
			recent = awaitNewReports();
		}
		return refusal(lost, recent);
	}

	@Nullable String refusal(Collection<ServerAddress> lost, Map<ServerAddress, ServerReport> recent) {
		this.driver.readVoters();
		VoterState state = this.driver.state();
		Decision decision = Recovery.mayRecover(Objects.requireNonNull(recent.get(state.run().address())),
				state.rules(state.voters(), this.storage.store(), recent), recent.values(), lost);
		return decision.proceeds() ? null : decision.message();
	}

	/**
	 * Returns the IDs of the data sets that a recovery on this server would replace.
	 */
	public List<Long> dataSetsToReplace() {
		IdentityFile identity = this.driver.state().identity();
		return Stream.concat(identity.replaces().stream(), Stream.of(identity.dataSet())).toList();
	}

	private Map<ServerAddress, ServerReport> awaitNewReports() {
		long begin = this.clock.nanoTime();
		this.driver.askOthers();
		while (!this.reports.answers()
			.areComplete(this.driver.state().others(), this.driver.down(), begin, this.clock.nanoTime())) {
			LockSupport.parkNanos(POLL_NANOS);
		}
		return this.reports.since(this.driver.state().run().createdNanos());
	}

}
