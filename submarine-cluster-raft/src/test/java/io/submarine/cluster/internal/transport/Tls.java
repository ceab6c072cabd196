package io.submarine.cluster.internal.transport;

import java.security.SecureRandom;
import java.util.List;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

import io.netty.pkitesting.X509Bundle;
import io.submarine.cluster.internal.security.MutualTls;
import io.submarine.cluster.internal.security.ServerNames;
import io.submarine.cluster.internal.security.TlsContext;
import io.submarine.cluster.testing.Certificates;
import org.jspecify.annotations.Nullable;

/** Settings with certificates. */
final class Tls {

	/** All servers are on this machine. */
	static final ServerNames LOCAL = new ServerNames(List.of("127.0.0.1"), false);

	/** The TLS versions that are enabled by default. */
	static final List<String> NEW = List.of("TLSv1.3");

	private Tls() {
	}

	static TransportSettings settings(Certificates trusted, @Nullable X509Bundle own) {
		TlsContext context = context(trusted, own, NEW);
		return Loopback.settings(new MutualTls(() -> context, LOCAL));
	}

	static TlsContext context(Certificates trusted, @Nullable X509Bundle own, List<String> protocols) {
		try {
			SSLContext context = SSLContext.getInstance("TLS");
			KeyManager[] keys = (own != null) ? own.toKeyManagerFactory().getKeyManagers() : null;
			context.init(keys, trusted.authority().toTrustManagerFactory().getTrustManagers(), new SecureRandom());
			return new TlsContext(context, protocols, List.of());
		}
		catch (Exception ex) {
			throw new IllegalStateException(ex);
		}
	}

}
