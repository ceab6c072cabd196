package io.submarine.cluster.internal.security;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;

import javax.net.ssl.SSLException;

import io.netty.handler.ssl.SslClosedEngineException;
import io.submarine.cluster.internal.concurrent.BoundedPool;

/** What the handshakes with certificates and with a secret have in common. */
final class TlsHandshakes {

	/**
	 * Computes with keys. Each step takes milliseconds, and callers could otherwise
	 * occupy the event loops with them.
	 */
	static final Executor THREAD = new BoundedPool("submarine-cluster-tls", 1, Duration.ofSeconds(1));

	private TlsHandshakes() {
	}

	/**
	 * Whether a handshake failed only because the connection was closed, as by a process
	 * that stops or that tests whether the port is open.
	 */
	static boolean isClosed(Throwable failure) {
		if (failure instanceof SSLException) {
			// Newer JDKs name the alert in the cause.
			String message = failure.getMessage() + " " + failure.getCause();
			return failure instanceof SslClosedEngineException || message.contains("close_notify")
					|| message.contains("user_canceled")
					// Netty wraps the failure of a write.
					|| message.contains("writing TLS control frames")
					// The other end reported that before it had the keys, in two plain
					// bytes.
					|| message.contains("AEAD cipher fragment (2)");
		}
		return failure instanceof IOException;
	}

}
