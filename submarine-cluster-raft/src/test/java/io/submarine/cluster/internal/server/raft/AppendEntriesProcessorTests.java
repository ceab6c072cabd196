package io.submarine.cluster.internal.server.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.TestCluster;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the processor with a real follower. Each test acts as the leader of a new term,
 * and the test thread acts as the follower's event loop.
 */
@Tag("server")
class AppendEntriesProcessorTests {

	private static TestCluster cluster;

	private static JRaftNode node;

	private static long term;

	/** The index of the last log entry that was sent. */
	private static long lastIndex;

	private static long lastTerm;

	private final Queue<Runnable> blocking = new ArrayDeque<>();

	private final Queue<Runnable> inOrder = new ArrayDeque<>();

	private final AppendEntriesProcessor processor = new AppendEntriesProcessor(this.blocking::add, this.inOrder::add);

	private final List<CompletableFuture<Message>> responses = new ArrayList<>();

	@BeforeAll
	static void start(@TempDir Path root) {
		cluster = new TestCluster(root, 3, (settings) -> settings.electionTimeout(Duration.ofMinutes(1)));
		cluster.start().close();
		JRaftClusterServer server = cluster.first();
		server.start();
		node = JRaftNodes.of(server.node());
		term = 100;
		lastIndex = node.getLastLogIndex();
		lastTerm = node.storage().lastLogId().getTerm();
	}

	@AfterAll
	static void stop() {
		cluster.close();
	}

	@BeforeEach
	void beginATerm() {
		term++;
		sendEntry();
		assertThat(this.inOrder).as("a new term is written to a file").hasSize(1);
		finish();
	}

	/**
	 * Runs the queued tasks and asserts that all requests succeeded. A request that was
	 * processed out of order would have been rejected.
	 */
	@AfterEach
	void finish() {
		this.inOrder.forEach(Runnable::run);
		this.inOrder.clear();
		this.blocking.forEach(Runnable::run);
		this.blocking.clear();
		assertThat(this.responses).allSatisfy(
				(response) -> assertThat(((AppendEntriesResponse) response.get(60, TimeUnit.SECONDS)).getSuccess())
					.isTrue());
	}

	@Test
	void entriesAndHeartbeatsFromTheCurrentLeaderAreHandledOnTheEventLoop() {
		AppendEntriesRequest heartbeat = request().build();
		whileFree(this::sendEntry);
		whileFree(() -> send(heartbeat));
		assertThat(node.getLastLogIndex()).isEqualTo(lastIndex);
		assertThat(this.responses).last().matches(CompletableFuture::isDone);
		assertThat(this.inOrder).isEmpty();
		assertThat(this.blocking).isEmpty();
	}

	@Test
	void heartbeatWithANewTermIsHandledOffTheEventLoop() {
		term++;
		send(request().build());
		assertThat(this.blocking).hasSize(1);
	}

	@Test
	void requestsThatReferToOlderLogEntriesAreHandledOffTheEventLoop() {
		AppendEntriesRequest heartbeat = request().build();
		whileFree(() -> {
			sendEntry();
			send(sendEntry());
			send(heartbeat);
		});
		assertThat(this.inOrder).hasSize(1);
		assertThat(this.blocking).hasSize(1);
	}

	@Test
	void lockedNodeDoesNotBlockTheEventLoop() {
		AppendEntriesRequest heartbeat = request().build();
		JRaftNodes.whileLocked(node, () -> {
			sendEntry();
			send(heartbeat);
		});
		assertThat(this.inOrder).hasSize(1);
		assertThat(this.blocking).hasSize(1);
	}

	@Test
	void heartbeatDoesNotWaitBehindEntries() {
		AppendEntriesRequest heartbeat = request().build();
		JRaftNodes.whileLocked(node, this::sendEntry);
		whileFree(() -> send(heartbeat));
		assertThat(this.responses).last().matches(CompletableFuture::isDone);
	}

	@Test
	void entriesKeepTheirOrderBetweenEventLoopAndExecutor() {
		Random random = new Random(1);
		int queued = 0;
		for (int i = 0; i < 200; i++) {
			int before = this.inOrder.size();
			if (random.nextInt(10) == 0) {
				JRaftNodes.whileLocked(node, this::sendEntry);
			}
			else {
				whileFree(this::sendEntry);
			}
			queued += this.inOrder.size() - before;
			while (!this.inOrder.isEmpty() && random.nextBoolean()) {
				this.inOrder.remove().run();
			}
		}
		finish();
		assertThat(node.getLastLogIndex()).isEqualTo(lastIndex);
		assertThat(queued).isBetween(20, 180);
	}

	/** Runs a task while preventing the server's own threads from locking the node. */
	private static void whileFree(Runnable task) {
		Awaitility.await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> node.tryWriteLocked(() -> {
			task.run();
			return true;
		}, false));
	}

	/** Sends a new entry, and commits those before it. */
	private AppendEntriesRequest sendEntry() {
		AppendEntriesRequest request = request()
			.addEntries(EntryMeta.newBuilder().setTerm(term).setType(EntryType.ENTRY_TYPE_NO_OP))
			.build();
		lastIndex++;
		lastTerm = term;
		send(request);
		return request;
	}

	private static AppendEntriesRequest.Builder request() {
		return AppendEntriesRequest.newBuilder()
			.setGroupId(node.getGroupId())
			.setServerId(node.voters().get(1).toString())
			.setPeerId(node.getServerId().toString())
			.setTerm(term)
			.setPrevLogIndex(lastIndex)
			.setPrevLogTerm(lastTerm)
			.setCommittedIndex(lastIndex);
	}

	private void send(AppendEntriesRequest request) {
		CompletableFuture<Message> response = new CompletableFuture<>();
		this.responses.add(response);
		this.processor.processRequest(request, new RpcRequestClosure(null) {

			@Override
			public void sendResponse(Message message) {
				response.complete(message);
			}

		});
	}

}
