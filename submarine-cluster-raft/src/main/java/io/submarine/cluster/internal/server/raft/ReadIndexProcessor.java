package io.submarine.cluster.internal.server.raft;

import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;
import io.submarine.cluster.internal.server.read.ReadIndexSource;

/**
 * Passes the ReadIndex requests of followers to the JRaft node of the leader. Like the
 * leader's own requests, they change threads only if handling them could block.
 */
final class ReadIndexProcessor extends ReadIndexRequestProcessor {

	private final Executor blocking;

	ReadIndexProcessor(Executor blocking) {
		super(Runnable::run);
		this.blocking = blocking;
	}

	@Override
	public @Nullable Message processRequest0(RaftServerService node, ReadIndexRequest request, RpcRequestClosure done) {
		Runnable handle = () -> super.processRequest0(node, request, done);
		if (node instanceof JRaftNode own) {
			whenUnlocked(own, this.blocking, handle, done);
		}
		else {
			this.blocking.execute(handle);
		}
		return null;
	}

	/** Adapts a callback of {@link ReadIndexSource} to JRaft. */
	static RpcResponseClosure<ReadIndexResponse> closure(LongConsumer onIndex) {
		return new RpcResponseClosureAdapter<>() {

			@Override
			public void run(Status status) {
				ReadIndexResponse response = status.isOk() ? getResponse() : null;
				onIndex
					.accept((response != null && response.getSuccess()) ? response.getIndex() : ReadIndexSource.FAILED);
			}

		};
	}

	/**
	 * Runs a task under the node's read lock without blocking the caller. The task runs
	 * immediately if possible, and otherwise on another thread once the lock is
	 * available.
	 * <p>
	 * JRaft holds the lock while it writes a vote to disk or connects to unreachable
	 * peers. Callers must not wait for the lock, because they run on the threads that
	 * receive the messages JRaft is waiting for. The task is also handed off while a
	 * follower is lagging, because sending a heartbeat requires the lock of that
	 * follower's replicator, which JRaft holds while it reads log entries from disk.
	 * @param done receives the failure if the task throws an exception
	 */
	static void whenUnlocked(JRaftNode node, Executor blocking, Runnable task, Closure done) {
		Runnable guarded = () -> {
			try {
				task.run();
			}
			catch (RuntimeException ex) {
				done.run(new Status(RaftError.EINTERNAL, "%s", ex));
			}
		};
		boolean ran = node.tryReadLocked(() -> {
			if (DirectApply.hasFollowerBehind(node)) {
				return false;
			}
			guarded.run();
			return true;
		}, false);
		if (!ran) {
			blocking.execute(() -> node.readLocked(guarded));
		}
	}

}
