package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.submarine.cluster.RaftRole;
import io.submarine.cluster.integration.faults.RegisterLoad.Operation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

import static io.submarine.cluster.integration.faults.FaultInjector.log;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Injects a seeded random sequence of faults and membership changes into real processes
 * with a server list, while the servers and two clients read and write the same keys.
 * After each {@link ServerListRound}, every instance must work again, the history must be
 * linearizable, and each watch must be complete. No lock may have had two holders or a
 * decreasing token, and no term two leaders. Each round has its own keys, so the size of
 * a history does not grow with the duration.
 * <p>
 * The system properties {@code faults.seed} and {@code faults.duration} select the
 * sequence and its length, {@code faults.replicas} the number of servers, and
 * {@code faults.first-round} where to start. The usual timeout of a test does not apply,
 * but every wait has a limit.
 */
@EnabledIf(value = "io.submarine.cluster.integration.processes.NetworkNamespaces#areAllowed",
		disabledReason = "needs root, the command ip and network namespaces")
@Timeout(value = 1, unit = TimeUnit.DAYS)
class RandomServerListFaultsTests {

	/** The calls that must succeed on each instance before and after each round. */
	private static final Map<Operation, Integer> REQUIRED = Map.of(Operation.GET, 20, Operation.PUT, 4,
			Operation.COMPARE_AND_SET, 2, Operation.LOCK, 1);

	@RegisterExtension
	final RegisterCluster cluster = new RegisterCluster();

	private final long seed = FaultForm.seed();

	private final int replicas = Integer.getInteger("faults.replicas",
			FaultForm.choose(3, (this.seed % 2 == 0) ? 3 : 5));

	private final Map<RaftRole, Map<Operation, Integer>> successes = new EnumMap<>(RaftRole.class);

	@Test
	void historyStaysLinearizableThroughRandomFaults() throws Exception {
		assertThat(this.replicas).as("faults.replicas").isBetween(3, 5);
		Duration duration = FaultForm.duration(FaultForm.choose("0s", "20m"));
		String options = "-Dfaults.seed=%s -Dfaults.replicas=%s".formatted(this.seed, this.replicas);
		log("Running with %s -Dfaults.duration=%ss".formatted(options, duration.toSeconds()));
		Iterator<ServerListRound> rounds = ServerListRound.sequence(this.replicas, new Random(this.seed));
		int skipped = Integer.getInteger("faults.first-round", 1) - 1;
		int servers = this.replicas;
		for (int i = 0; i < skipped; i++) {
			servers = rounds.next().servers();
		}
		startCluster(RegisterCluster.SERVER_HOSTS.subList(0, servers));
		long begun = System.nanoTime();
		int number = skipped;
		while (number < Math.max(skipped + 1, ServerListRound.ESSENTIAL)
				|| System.nanoTime() - begun < duration.toNanos()) {
			ServerListRound round = rounds.next();
			log("Round %s: %s".formatted(++number, round));
			try {
				run(number, round);
			}
			catch (Exception | AssertionError ex) {
				throw new AssertionError("Round %s %s failed with %s: %s".formatted(number, round, options, ex), ex);
			}
			log("Round %s ended after %s s with these successful calls so far: %s".formatted(number,
					TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun), this.successes));
		}
		assertEveryRoleHasWorked(number - skipped);
	}

	private void startCluster(List<Integer> servers) throws Exception {
		for (int host : Stream.concat(servers.stream(), RegisterCluster.CLIENTS.stream()).toList()) {
			this.cluster.launch(host, servers);
		}
		this.cluster.awaitVoters(servers);
	}

	private void run(int number, ServerListRound round) throws Exception {
		this.cluster.startHistory(number);
		awaitProgress();
		new VoterChanges(this.cluster, round).run();
		awaitProgress();
		assertThat(this.cluster.finishHistory().violations()).as("violations of linearizability").isEmpty();
		List<LockingProcess> logs = this.cluster.processes().stream().map(RegisterProcess::locking).toList();
		assertThat(LockingProcess.checkHolders(logs)).as("holders of the lock").isNotEmpty();
		LeaderLog.checkFiles(logs.stream().map(LockingProcess::log).toList());
		this.cluster.processes()
			.stream()
			.flatMap((process) -> process.takeSuccesses().stream())
			.forEach((call) -> this.successes.computeIfAbsent(call.role(), (role) -> new EnumMap<>(Operation.class))
				.merge(call.operation(), 1, Integer::sum));
	}

	private void awaitProgress() throws Exception {
		long now = System.nanoTime();
		for (int host : this.cluster.hosts()) {
			for (Operation operation : Operation.values()) {
				this.cluster.await("%s on host %s".formatted(operation, host),
						() -> this.cluster.on(host).count(operation, now) >= REQUIRED.get(operation));
			}
		}
	}

	/** A history in which some kind of instance has hardly worked proves little. */
	private void assertEveryRoleHasWorked(int rounds) {
		for (RaftRole role : List.of(RaftRole.LEADER, RaftRole.FOLLOWER, RaftRole.CLIENT)) {
			REQUIRED.forEach((operation,
					calls) -> assertThat(this.successes.getOrDefault(role, Map.of()).getOrDefault(operation, 0))
						.as("successful calls of %s on a %s", operation, role)
						.isGreaterThanOrEqualTo(calls * rounds));
		}
	}

}
