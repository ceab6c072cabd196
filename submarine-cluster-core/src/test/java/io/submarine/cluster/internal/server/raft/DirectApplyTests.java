package io.submarine.cluster.internal.server.raft;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.alipay.sofa.jraft.entity.Task;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.server.replicated.TestCluster;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * These tests also fail if a new version of JRaft removes the private method that {@code
 * DirectApply} calls.
 */
@Tag("server")
class DirectApplyTests {

	private static TestCluster cluster;

	private static JRaftNode leader;

	private static List<JRaftNode> followers;

	@BeforeAll
	static void start(@TempDir Path root) {
		cluster = new TestCluster(root, 3, (settings) -> settings.electionTimeout(Duration.ofMinutes(1))).start();
		leader = JRaftNodes.of(cluster.leader().node());
		followers = cluster.followers().stream().map((server) -> JRaftNodes.of(server.node())).toList();
	}

	@AfterAll
	static void stop() {
		cluster.close();
	}

	@Test
	void logEntriesAreAppendedSynchronouslyAndReplicatedToAllFollowers() {
		for (int i = 0; i < 200; i++) {
			long before = leader.getLastLogIndex();
			applyDirectly(task());
			assertThat(leader.getLastLogIndex()).isGreaterThan(before);
		}
		long last = leader.getLastLogIndex();
		Awaitility.await()
			.until(() -> leader.getLastCommittedIndex() >= last
					&& followers.stream().allMatch((follower) -> follower.getLastLogIndex() >= last));
	}

	@Test
	void rejectionCallbackRunsOnTheCallingThreadAfterTheNodeIsUnlocked() {
		Task task = task();
		task.setExpectedTerm(1000);
		List<Object> seen = new ArrayList<>();
		task.setDone((status) -> seen.addAll(List.of(status.getErrorMsg().split(" ", 2)[0], Thread.currentThread(),
				CompletableFuture.supplyAsync(leader::isLeader).join())));
		applyDirectly(task);
		assertThat(seen).containsExactly("expected_term=1000", Thread.currentThread(), true);
	}

	@Test
	void deferredTaskThatThrowsAffectsNeitherTheOtherTasksNorTheCaller() {
		List<String> ran = new ArrayList<>();
		applyDirectly(new Task() {

			// This method is called before JRaft submits the tasks of its replicators.
			@Override
			public ByteBuffer getData() {
				DirectApply.defer(() -> {
					throw new IllegalStateException("of the test");
				});
				DirectApply.defer(() -> ran.add("second"));
				return task().getData();
			}

		});
		assertThat(ran).containsExactly("second");
		long last = leader.getLastLogIndex();
		Awaitility.await().until(() -> followers.stream().allMatch((follower) -> follower.getLastLogIndex() >= last));
	}

	@Test
	void tryApplyReturnsFalseWhileTheNodeIsLocked() {
		JRaftNodes.whileLocked(leader, () -> assertThat(DirectApply.tryApply(leader, task())).isFalse());
		assertThat(DirectApply.defer(() -> {
		})).isFalse();
	}

	@Test
	void tryApplyReturnsFalseOnAFollower() {
		assertThat(DirectApply.tryApply(followers.get(0), task())).isFalse();
	}

	@Test
	void tryApplyReturnsFalseUntilALaggingFollowerHasCaughtUp() {
		JRaftNodes.whileLocked(followers.get(0), () -> {
			long behind = leader.getLastLogIndex() + RaftStorageFactory.ENTRIES_IN_MEMORY;
			IntStream.range(0, RaftStorageFactory.ENTRIES_IN_MEMORY).forEach((i) -> leader.apply(task()));
			Awaitility.await().until(() -> leader.getLastCommittedIndex() >= behind);
			assertThat(DirectApply.tryApply(leader, task())).isFalse();
		});
		applyDirectly(task());
	}

	private static void applyDirectly(Task task) {
		Awaitility.await()
			.pollInSameThread()
			.pollDelay(Duration.ZERO)
			.pollInterval(Duration.ofMillis(1))
			.until(() -> DirectApply.tryApply(leader, task));
	}

	private static Task task() {
		return new Task(ByteBuffer.wrap(CommandBatch.newBuilder().setTimeMillis(1).build().toByteArray()), null);
	}

}
