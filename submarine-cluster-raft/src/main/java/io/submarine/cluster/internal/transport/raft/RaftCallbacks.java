package io.submarine.cluster.internal.transport.raft;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

import com.alipay.sofa.jraft.error.ConnectionFailureException;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcUtils;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.LinkFailure;
import org.slf4j.Logger;

/**
 * Runs JRaft's response callbacks on executors. The callbacks can block, so they must not
 * run on an event loop.
 */
final class RaftCallbacks {

	private static final Logger log = Loggers.get(RaftCallbacks.class);

	/**
	 * JRaft's shared thread pool. The pool has no queue and rejects tasks when all of its
	 * threads are busy.
	 */
	static final Executor SHARED = (task) -> {
		var _ = RpcUtils.runInThread(task);
	};

	private RaftCallbacks() {
	}

	/**
	 * Runs a callback on the given executor. If that executor rejects the callback,
	 * JRaft's shared pool is used instead, because a replicator stalls until each of its
	 * callbacks has run. If the shared pool is also saturated, the callback is dropped,
	 * and the Raft node relies on its own timeouts.
	 */
	static void run(Executor executor, Runnable callback) {
		try {
			executor.execute(callback);
		}
		catch (RejectedExecutionException ex) {
			runShared(callback);
		}
	}

	static void runShared(Runnable callback) {
		try {
			SHARED.execute(callback);
		}
		catch (RejectedExecutionException ex) {
			log.warn("Dropped a Raft callback because all threads of JRaft's shared pool are busy. "
					+ "Replication or an election may be delayed until a Raft timeout expires.");
		}
	}

	/**
	 * Completes a callback with the JRaft exception that corresponds to a failure. The
	 * exception type matters because JRaft treats any other type as an internal error.
	 */
	static void fail(InvokeCallback callback, Executor executor, LinkFailure reason) {
		RemotingException failure = switch (reason.kind()) {
			case TIMED_OUT -> new InvokeTimeoutException(reason.message());
			case DOWN -> new ConnectionFailureException(reason.message(), reason.cause());
			default -> new RemotingException(reason.message(), reason.cause());
		};
		run(executor, () -> callback.complete(null, failure));
	}

}
