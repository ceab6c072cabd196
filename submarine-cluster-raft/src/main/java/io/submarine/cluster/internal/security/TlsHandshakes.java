package io.submarine.cluster.internal.security;

import java.io.IOException;
import java.util.stream.Stream;

import javax.net.ssl.SSLException;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslClosedEngineException;

/**
 * Utilities that are shared by the handshakes of {@link MutualTls} and
 * {@link SharedSecret}.
 */
final class TlsHandshakes {

	private TlsHandshakes() {
	}

	/**
	 * Returns whether a handshake failed only because the connection was closed, for
	 * example by a peer that is shutting down or by a TCP health check.
	 */
	static boolean isClosed(Throwable failure) {
		if (failure instanceof SSLException) {
			// Newer JDKs report the TLS alert in the cause, so search the cause as well.
			String message = failure.getMessage() + " " + failure.getCause();
			return failure instanceof SslClosedEngineException || message.contains("close_notify")
					|| message.contains("user_canceled")
					// Netty uses this message when it wraps a failed write.
					|| message.contains("writing TLS control frames")
					// The JDK reports this if the peer sent its two-byte close alert
					// unencrypted, because the peer had not derived the keys yet.
					|| message.contains("AEAD cipher fragment (2)");
		}
		return failure instanceof IOException;
	}

	/**
	 * Returns whether a failed handshake shows that the server does not use TLS, requires
	 * a certificate, or supports none of the offered parameters. Other failures can also
	 * occur between instances that are configured correctly.
	 */
	static boolean showsOtherMode(Throwable failure) {
		String message = failure.getMessage() + " " + failure.getCause();
		return failure instanceof NotSslRecordException
				|| Stream.of("bad_certificate", "certificate_required", "handshake_failure", "protocol_version")
					.anyMatch(message::contains);
	}

}
