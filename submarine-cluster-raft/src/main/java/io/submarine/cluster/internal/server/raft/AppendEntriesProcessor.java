package io.submarine.cluster.internal.server.raft;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.impl.core.NodeRequestProcessor;
import com.google.protobuf.Message;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Passes the AppendEntries requests of a leader (log entries and heartbeats) to the JRaft
 * node of a follower. A request is handled directly on the network event loop if handling
 * it cannot block, and on an executor otherwise.
 * <p>
 * Requests that carry log entries are handled in arrival order, and heartbeats never
 * queue behind them. Responses may be sent out of order, because the leader reorders
 * them.
 */
final class AppendEntriesProcessor extends NodeRequestProcessor<AppendEntriesRequest> {

	private static final Logger logger = Loggers.get(AppendEntriesProcessor.class);

	private final Executor blocking;

	private final Executor inOrder;

	/**
	 * The number of requests that were submitted to {@link #inOrder} and have not
	 * finished. While any are unfinished, new log entries must use that executor too, to
	 * preserve their order.
	 */
	private final AtomicInteger unfinished = new AtomicInteger();

	AppendEntriesProcessor(Executor blocking, Executor inOrder) {
		super(Runnable::run, AppendEntriesResponse.getDefaultInstance());
		this.blocking = blocking;
		this.inOrder = inOrder;
	}

	@Override
	protected @Nullable Message processRequest0(RaftServerService node, AppendEntriesRequest request,
			RpcRequestClosure done) {
		if (node instanceof JRaftNode own) {
			own.leaderRequests.incrementAndGet();
			own.announcedCommitIndex.accumulateAndGet(request.getCommittedIndex(), Math::max);
		}
		Runnable handle = () -> handle(node, request, done);
		if (request.getEntriesCount() == 0 && !request.hasData()) {
			if (!tryNow(node, request, handle)) {
				this.blocking.execute(handle);
			}
		}
		else if (this.unfinished.get() > 0 || !tryNow(node, request, handle)) {
			this.unfinished.incrementAndGet();
			this.inOrder.execute(() -> {
				handle.run();
				this.unfinished.decrementAndGet();
			});
		}
		return null;
	}

	private static boolean tryNow(RaftServerService service, AppendEntriesRequest request, Runnable handle) {
		return service instanceof JRaftNode node && node.tryWithoutBlocking(request, handle);
	}

	private static void handle(RaftServerService node, AppendEntriesRequest request, RpcRequestClosure done) {
		try {
			// A null response means that JRaft responds later, once the log entries are
			// on disk.
			Message response = node.handleAppendEntriesRequest(request,
					(node instanceof JRaftNode own) ? thenCommit(done, own) : done);
			if (response != null) {
				done.sendResponse(response);
			}
		}
		catch (Throwable ex) {
			if (node instanceof JRaftNode own) {
				own.reportIfError(ex);
			}

			logger.error("Failed to handle an AppendEntries request from Raft leader {}", request.getServerId(), ex);
			done.run(new Status(RaftError.EINTERNAL, "the follower failed to handle the AppendEntries request"));
		}
	}

	/** JRaft uses the returned closure once the log entries are on disk. */
	private static RpcRequestClosure thenCommit(RpcRequestClosure done, JRaftNode node) {
		return new RpcRequestClosure(done.getRpcCtx(), AppendEntriesResponse.getDefaultInstance()) {

			@Override
			public void sendResponse(Message response) {
				done.sendResponse(response);
				if (response instanceof AppendEntriesResponse answer && answer.getSuccess()) {
					node.commits.retry();
				}
			}

		};
	}

	@Override
	protected String getPeerId(AppendEntriesRequest request) {
		return request.getPeerId();
	}

	@Override
	protected String getGroupId(AppendEntriesRequest request) {
		return request.getGroupId();
	}

	@Override
	public String interest() {
		return AppendEntriesRequest.class.getName();
	}

}
