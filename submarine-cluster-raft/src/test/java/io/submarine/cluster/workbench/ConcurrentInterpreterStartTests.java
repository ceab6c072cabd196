package io.submarine.cluster.workbench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.submarine.cluster.RaftRole;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.member.FeedClusterMembers;
import io.submarine.cluster.internal.member.LivingMember;
import io.submarine.cluster.internal.member.MemberRecord;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.TestCluster;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.workbench.LockingInterpreterStarter;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that an interpreter group gets only one process. Without a lock between the check
 * and the launch, two processes could start, and the orphaned process would keep the
 * group's record alive.
 */
@Tag("server")
class ConcurrentInterpreterStartTests {

	private static final long SEED = 20_240_501;

	@TempDir
	private Path root;

	private TestCluster cluster;

	private final List<RoutedClusterClient> clients = new ArrayList<>();

	/** The members as each server sees them. */
	private final List<FeedClusterMembers> views = new ArrayList<>();

	private final List<LivingMember> members = new CopyOnWriteArrayList<>();

	private final List<TicketLocks> locks = new ArrayList<>();

	@BeforeEach
	void start() {
		this.cluster = new TestCluster(this.root, 3).start();
		for (JRaftClusterServer server : this.cluster.servers()) {
			RoutedClusterClient client = this.cluster.newClientIn(server);
			this.clients.add(client);
			this.views.add(this.cluster.newMembers(client, server.address().toString()));
		}
		for (int i = 0; i < 3; i++) {
			String id = this.cluster.servers().get(i).address().toString();
			LivingMember member = LivingMember.of(this.clients.get(i),
					MemberRecord.server(this.cluster.servers().get(i).address()).build(Map.of()));
			this.members.add(member);
			this.locks.add(locks(this.clients.get(i), id));
		}
	}

	private static TicketLocks locks(RoutedClusterClient client, String id) {
		return new TicketLocks(client, () -> id, TestCluster.TIMEOUT, TestCluster.TIMEOUT, (event) -> {
		});
	}

	private InterpreterStart attempt(ClusterLocks of) {
		ClusterLock lock = of.acquire("interpreter/python-1");
		return new InterpreterStart("python-1", this.cluster.servers().get(0).address().toString(), lock.key(),
				lock.token());
	}

	@AfterEach
	void stop() {
		this.members.forEach(LivingMember::close);
		this.cluster.close();
	}

	@Test
	void exactlyOneOfTwoRacingServersAcquiresTheLock() throws Exception {
		SplittableRandom random = new SplittableRandom(SEED);
		// Let the two followers race, because the Raft leader would be faster than either
		// follower.
		int[] followers = IntStream.range(0, 3)
			.filter((i) -> this.cluster.servers().get(i).view().role() != RaftRole.LEADER)
			.toArray();
		int firstWon = 0;
		for (int round = 0; round < 100; round++) {
			CyclicBarrier together = new CyclicBarrier(2);
			List<CompletableFuture<ClusterLock>> results = new ArrayList<>();
			for (int i = 0; i < 2; i++) {
				ClusterLocks server = this.locks.get(followers[i]);
				String group = "g" + round;
				int spins = random.nextInt(3) * 20_000;
				results.add(CompletableFuture.supplyAsync(() -> {
					arrive(together);
					for (int spin = 0; spin < spins; spin++) {
						Thread.onSpinWait();
					}
					return server.tryAcquire("interpreter/" + group, Duration.ZERO);
				}, Thread.ofPlatform()::start));
			}
			ClusterLock first = results.get(0).get(60, TimeUnit.SECONDS);
			ClusterLock second = results.get(1).get(60, TimeUnit.SECONDS);
			assertThat(first != null).as("seed %s, round %s", SEED, round).isNotEqualTo(second != null);
			firstWon += (first != null) ? 1 : 0;
		}
		assertThat(firstWon).as("seed %s", SEED).isBetween(1, 99);
	}

	private static void arrive(CyclicBarrier barrier) {
		try {
			barrier.await(30, TimeUnit.SECONDS);
		}
		catch (Exception ex) {
			throw new AssertionError(ex);
		}
	}

	@Test
	void concurrentStartsOfOneInterpreterGroupLaunchOnlyOneProcess() throws Exception {
		List<CompletableFuture<?>> starts = new ArrayList<>();
		List<InterpreterStart> launched = new CopyOnWriteArrayList<>();
		RoutedClusterClient process = this.cluster.newClient("python-1");
		for (int i = 0; i < 3; i++) {
			InterpreterStarter starter = new LockingInterpreterStarter(this.views.get(i), this.locks.get(i),
					MetadataTemplates.of(this.clients.get(i)), PlacementStrategy.leastProcesses());
			starts.add(CompletableFuture.supplyAsync(() -> starter.start("python-1", TestCluster.TIMEOUT, (start) -> {
				launched.add(start);
				this.members.add(LivingMember.startedFor(process, start));
			}), Thread.ofPlatform()::start));
		}
		CompletableFuture.allOf(starts.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
		assertThat(launched).hasSize(1);
		Awaitility.await().until(() -> this.locks.get(0).tickets("", false).isEmpty());
		assertThat(this.views.get(2).await("python-1", TestCluster.TIMEOUT).orElseThrow().port()).isEqualTo(9000);
	}

	@Test
	void stoppedInstanceLosesItsLockAndTheInterpreterItLaunchedCannotRegister() {
		RoutedClusterClient doomed = this.cluster.newClient("doomed");
		InterpreterStart dead = attempt(locks(doomed, "doomed"));
		assertThat(this.locks.get(1).tryAcquire("interpreter/python-1", Duration.ZERO)).isNull();
		doomed.stop();
		InterpreterStart next = attempt(this.locks.get(1));
		assertThat(next.token()).isGreaterThan(dead.token());
		RoutedClusterClient process = this.cluster.newClient("process");
		LivingMember late = LivingMember.startedFor(process, dead);
		this.members.add(late);
		assertThat(late.registered()).failsWithin(TestCluster.TIMEOUT);
		LivingMember right = LivingMember.startedFor(process, next);
		this.members.add(right);
		assertThat(right.registered()).succeedsWithin(TestCluster.TIMEOUT);
		InterpreterMeta meta = Awaitility.await()
			.atMost(Duration.ofSeconds(30))
			.until(() -> InterpreterMeta.find(this.views.get(0), "python-1").orElse(null), (found) -> found != null);
		assertThat(meta.intpFencing()).isEqualTo(next.token());
	}

}
