package io.submarine.cluster.internal.transport.raft;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.google.protobuf.Message;
import io.submarine.cluster.internal.transport.Loopback;
import io.submarine.cluster.internal.transport.guard.PortGuard;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Only responses that cannot block are handled on the event loop. */
@Tag("server")
class ResponseThreadTests {

	private static final AppendEntriesRequest NEWEST = TwoPorts.entries(7, 10)
		.toBuilder()
		.setCommittedIndex(7)
		.addEntries(EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA).setDataLen(10))
		.build();

	private static final AppendEntriesResponse ACCEPTED = TwoPorts.appended(NEWEST);

	private static final AppendEntriesRequest HEARTBEAT = NEWEST.toBuilder().clearEntries().clearData().build();

	private final TwoPorts ports = new TwoPorts();

	/** The tasks of JRaft's executor, which run only when a test runs them. */
	private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

	private final BlockingQueue<String> threads = new LinkedBlockingQueue<>();

	private final RpcClient client = this.ports.connected();

	@AfterEach
	void closeAll() {
		this.ports.close();
	}

	@Test
	void successfulAppendEntriesResponseIsHandledOnTheEventLoop() throws Exception {
		for (int i = 0; i < 3; i++) {
			send(NEWEST, ACCEPTED);
			assertThat(this.threads.poll(60, TimeUnit.SECONDS)).startsWith(PortGuard.THREADS);
		}
	}

	@Test
	void successfulHeartbeatResponseIsHandledOnTheEventLoop() throws Exception {
		send(HEARTBEAT, ACCEPTED);
		assertThat(this.threads.poll(60, TimeUnit.SECONDS)).startsWith(PortGuard.THREADS);
	}

	@Test
	void readIndexResponseIsHandledOnTheEventLoop() throws Exception {
		this.ports.process(ReadIndexRequest.class, (context, request) -> context
			.sendResponse(ReadIndexResponse.newBuilder().setIndex(7).setSuccess(true).build()));
		send(ReadIndexRequest.newBuilder().setGroupId(NEWEST.getGroupId()).setServerId(NEWEST.getServerId()).build());
		assertThat(this.threads.poll(60, TimeUnit.SECONDS)).startsWith(PortGuard.THREADS);
	}

	@Test
	void appendEntriesRejectionIsHandledOnTheExecutor() throws Exception {
		send(NEWEST, ACCEPTED.toBuilder().setSuccess(false).build());
		send(HEARTBEAT, ACCEPTED.toBuilder().setSuccess(false).build());
		runOnExecutor(2);
	}

	@Test
	void responseOfAnotherTermIsHandledOnTheExecutor() throws Exception {
		send(NEWEST, ACCEPTED.toBuilder().setTerm(2).build());
		send(HEARTBEAT, ACCEPTED.toBuilder().setTerm(2).build());
		runOnExecutor(2);
	}

	@Test
	void responseOfAFollowerThatIsBehindIsHandledOnTheExecutor() throws Exception {
		send(NEWEST.toBuilder().setCommittedIndex(9).build(), ACCEPTED);
		send(HEARTBEAT.toBuilder().setCommittedIndex(9).build(), ACCEPTED);
		runOnExecutor(2);
	}

	@Test
	void responseIsHandledOnTheExecutorWhileAnEarlierResponseIsStillQueued() throws Exception {
		send(NEWEST.toBuilder().clearEntries().build(), ACCEPTED);
		send(NEWEST, ACCEPTED);
		runOnExecutor(2);
		send(NEWEST, ACCEPTED);
		assertThat(this.threads.poll(60, TimeUnit.SECONDS)).startsWith(PortGuard.THREADS);
	}

	/**
	 * JRaft buffers the out-of-order rejection, and processes it together with the
	 * response to the earlier request.
	 */
	@Test
	void responseIsHandledOnTheExecutorWhenALaterRequestWasRejectedFirst() throws Exception {
		BlockingQueue<RpcContext> received = new LinkedBlockingQueue<>();
		this.ports.process(AppendEntriesRequest.class, (context, request) -> received.add(context));
		send(NEWEST);
		send(NEWEST);
		RpcContext first = received.poll(60, TimeUnit.SECONDS);
		received.poll(60, TimeUnit.SECONDS).sendResponse(ACCEPTED.toBuilder().setSuccess(false).build());
		runOnExecutor(1);
		first.sendResponse(ACCEPTED);
		runOnExecutor(1);
	}

	private void runOnExecutor(int count) {
		Loopback.soon().until(() -> this.tasks.size() == count);
		for (int i = 0; i < count; i++) {
			this.tasks.remove().run();
			assertThat(this.threads.remove()).isEqualTo(Thread.currentThread().getName());
		}
	}

	private void send(AppendEntriesRequest request, AppendEntriesResponse response) throws Exception {
		this.ports.process(AppendEntriesRequest.class, (context, received) -> context.sendResponse(response));
		send(request);
	}

	private void send(Message request) throws Exception {
		this.client.invokeAsync(this.ports.endpoint(), request, new InvokeCallback() {

			@Override
			public void complete(@Nullable Object result, @Nullable Throwable failure) {
				ResponseThreadTests.this.threads.add(Thread.currentThread().getName());
			}

			@Override
			public Executor executor() {
				return ResponseThreadTests.this.tasks::add;
			}

		}, 60_000);
	}

}
