package io.submarine.cluster.internal.security;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.util.concurrent.DefaultThreadFactory;

/** What the handshakes with certificates and with a secret have in common. */
final class TlsHandshakes {

	/**
	 * Computes with keys. Each step takes milliseconds, and callers could otherwise
	 * occupy the event loops with them.
	 */
	static final Executor THREAD = thread();

	private TlsHandshakes() {
	}

	private static Executor thread() {
		ThreadPoolExecutor executor = new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
				new DefaultThreadFactory("submarine-cluster-tls", true));
		executor.allowCoreThreadTimeOut(true);
		return executor;
	}

	/**
	 * Whether a handshake failed only because the connection was closed, as by a process
	 * that stops or that tests whether the port is open.
	 */
	static boolean isClosed(Throwable failure) {
		if (failure instanceof SSLException) {
			String message = String.valueOf(failure.getMessage());
			return failure instanceof SslClosedEngineException || message.contains("close_notify")
					|| message.contains("user_canceled")
					// The other end said so before it had the keys, in two plain bytes.
					|| message.contains("AEAD cipher fragment (2)");
		}
		return failure instanceof IOException;
	}

}
