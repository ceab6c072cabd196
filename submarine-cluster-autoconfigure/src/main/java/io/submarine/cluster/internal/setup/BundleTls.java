package io.submarine.cluster.internal.setup;

import java.util.List;
import java.util.function.Supplier;

import io.submarine.cluster.internal.security.TlsContext;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;

/**
 * Supplies the TLS context for cluster connections from a Spring Boot SSL bundle. When
 * the bundle is reloaded, new connections use the new certificates.
 * <p>
 * An unusable bundle causes startup to fail. If the bundle becomes unusable in a later
 * reload, the update is logged and ignored, and the previous certificates stay in use.
 */
final class BundleTls implements Supplier<TlsContext> {

	private static final Logger log = Loggers.get(BundleTls.class);

	private static final List<String> PROTOCOLS = List.of("TLSv1.3");

	private final String name;

	private volatile TlsContext current;

	BundleTls(SslBundles bundles, String name) {
		this.name = name;
		try {
			this.current = context(bundles.getBundle(name));
			bundles.addBundleUpdateHandler(name, this::change);
		}
		catch (NoSuchSslBundleException ex) {
			throw new IllegalArgumentException("No SSL bundle named '%s' is defined.".formatted(name), ex);
		}
	}

	@Override
	public TlsContext get() {
		return this.current;
	}

	private void change(SslBundle changed) {
		try {
			this.current = context(changed);
			log.info("SSL bundle '{}' was reloaded. New cluster connections use the updated certificates.", this.name);
		}
		catch (RuntimeException ex) {
			log.warn("SSL bundle '{}' was reloaded, but its new content cannot be used. Cluster connections "
					+ "continue to use the previous certificates.", this.name, ex);
		}
	}

	private static TlsContext context(SslBundle bundle) {
		if (bundle.getStores().getKeyStore() == null) {
			throw new IllegalArgumentException(
					"The bundle has no key store with a certificate and private key for this instance.");
		}
		if (bundle.getStores().getTrustStore() == null) {
			throw new IllegalArgumentException(
					"The bundle has no trust store. Without a trust store, certificates issued by any public "
							+ "certificate authority would be trusted.");
		}
		SslOptions options = bundle.getOptions();
		return new TlsContext(bundle.createSslContext(), list(options.getEnabledProtocols(), PROTOCOLS),
				list(options.getCiphers(), List.of()));
	}

	private static List<String> list(String @Nullable [] configured, List<String> otherwise) {
		return (configured != null) ? List.of(configured) : otherwise;
	}

}
