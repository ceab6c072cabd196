package io.submarine.cluster.internal.server.raft;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.google.protobuf.Message;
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
				CompletableFuture.supplyAsync(leader::isLeader, Thread.ofPlatform()::start).join())));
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

	@Test
	void readIndexRequestOfAFollowerChangesThreadsOnlyIfTheLeaderIsLocked() {
		applyDirectly(task());
		long last = leader.getLastLogIndex();
		Awaitility.await().until(() -> leader.getLastCommittedIndex() >= last);
		Queue<Runnable> blocking = new ConcurrentLinkedQueue<>();
		Queue<Message> responses = new ConcurrentLinkedQueue<>();
		Runnable request = () -> requestReadIndex(blocking::add, responses::add);

		// The server's own threads may hold the lock for a moment.
		Awaitility.await().pollInSameThread().until(() -> {
			blocking.clear();
			request.run();
			return blocking.isEmpty();
		});
		Awaitility.await().pollInSameThread().until(() -> leader.tryWriteLocked(() -> {
			CompletableFuture.runAsync(request, Thread.ofPlatform()::start).join();
			return true;
		}, false));
		assertThat(blocking).hasSize(1);
		blocking.remove().run();

		Awaitility.await().until(() -> responses.size() == 2);
		assertThat(responses).map(ReadIndexResponse.class::cast)
			.allMatch((response) -> response.getSuccess() && response.getIndex() >= last);
	}

	private static void requestReadIndex(Executor blocking, Consumer<Message> receiver) {
		ReadIndexRequest request = ReadIndexRequest.newBuilder()
			.setGroupId(leader.getGroupId())
			.setServerId(followers.get(0).getServerId().toString())
			.setPeerId(leader.getServerId().toString())
			.build();
		new ReadIndexProcessor(blocking).processRequest(request, new RpcRequestClosure(null) {

			@Override
			public void sendResponse(Message response) {
				receiver.accept(response);
			}

		});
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
