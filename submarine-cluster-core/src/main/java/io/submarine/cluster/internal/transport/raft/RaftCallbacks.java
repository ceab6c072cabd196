package io.submarine.cluster.internal.transport.raft;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

import com.alipay.sofa.jraft.error.ConnectionFailureException;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcUtils;
import io.grpc.Status;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.transport.StatusTranslator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs JRaft's callbacks outside the event loops, because they may block. */
final class RaftCallbacks {

	private static final Logger log = LoggerFactory.getLogger(RaftCallbacks.class);

	/**
	 * JRaft's shared threads. They have no queue, and reject tasks when all are busy.
	 */
	static final Executor SHARED = (task) -> {
		var unused = RpcUtils.runInThread(task);
	};

	private RaftCallbacks() {
	}

	/**
	 * Runs a callback on its executor, or on JRaft's shared threads if the executor is
	 * full: a replicator waits for each of its callbacks. If the shared threads are busy
	 * too, the callback is dropped, and the node's own timeouts take effect.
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
			log.warn("JRaft's shared threads are all busy: a callback is dropped");
		}
	}

	/** JRaft treats any other exception than these as an internal error. */
	static void fail(InvokeCallback callback, Executor executor, ServerAddress address, Status status) {
		String message = StatusTranslator.describe(address, status);
		RemotingException failure = switch (status.getCode()) {
			case DEADLINE_EXCEEDED -> new InvokeTimeoutException(message);
			case UNAVAILABLE, CANCELLED -> new ConnectionFailureException(message, status.getCause());
			default -> new RemotingException(message, status.getCause());
		};
		run(executor, () -> callback.complete(null, failure));
	}

}
