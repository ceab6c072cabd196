package io.submarine.cluster.internal.security;

import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

import io.submarine.cluster.ServerAddress;

/**
 * The certificates and TLS settings to use for new connections.
 *
 * @param context the SSL context, which contains this instance's certificate and the
 * trusted certificates
 * @param protocols the enabled TLS versions
 * @param ciphers the enabled cipher suites, or an empty list to use the JDK's defaults
 */
public record TlsContext(SSLContext context, List<String> protocols, List<String> ciphers) {

	/**
	 * Copies the lists and limits the lifetime of TLS sessions to one second. Session
	 * resumption is restricted because a peer that resumes a session does not present its
	 * certificate again.
	 */
	public TlsContext {
		protocols = List.copyOf(protocols);
		ciphers = List.copyOf(ciphers);
		context.getServerSessionContext().setSessionTimeout(1);
		context.getClientSessionContext().setSessionTimeout(1);
	}

	SSLEngine accepting() {
		SSLEngine engine = this.context.createSSLEngine();
		SSLParameters parameters = parameters(engine);
		parameters.setNeedClientAuth(true);
		engine.setUseClientMode(false);
		engine.setSSLParameters(parameters);
		return engine;
	}

	/**
	 * Creates an SSL engine for the connecting side.
	 * @param identify whether to verify that the server's certificate matches the host in
	 * the server's address
	 */
	SSLEngine connecting(ServerAddress server, boolean identify) {
		SSLEngine engine = this.context.createSSLEngine(server.host(), server.port());
		SSLParameters parameters = parameters(engine);
		if (identify) {
			parameters.setEndpointIdentificationAlgorithm("HTTPS");
		}
		engine.setUseClientMode(true);
		engine.setSSLParameters(parameters);
		return engine;
	}

	private SSLParameters parameters(SSLEngine engine) {
		SSLParameters parameters = engine.getSSLParameters();
		parameters.setProtocols(this.protocols.toArray(String[]::new));
		if (!this.ciphers.isEmpty()) {
			parameters.setCipherSuites(this.ciphers.toArray(String[]::new));
		}
		// The unauthenticated peer chooses the group, so the most expensive ones are left
		// out. TLS 1.2 needs the curves that the user's certificates may use.
		parameters.setNamedGroups(new String[] { "x25519", "secp256r1", "secp384r1", "secp521r1" });
		return parameters;
	}

	/**
	 * Returns a description that contains no key material.
	 */
	@Override
	public String toString() {
		return "TLS " + this.protocols;
	}

}
