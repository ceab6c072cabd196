package io.submarine.cluster.internal.security;

import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

import io.submarine.cluster.ServerAddress;

/**
 * The certificates and TLS settings for new connections.
 *
 * @param context the certificate of this process and those that it trusts
 * @param protocols the allowed versions of TLS
 * @param ciphers the allowed ciphers; those of the JDK if empty
 */
public record TlsContext(SSLContext context, List<String> protocols, List<String> ciphers) {

	private static final String[] HTTP2 = { "h2" };

	/**
	 * Copies the lists, and limits sessions to one second: a connection that resumes a
	 * session does not show its certificate again.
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
	 * Returns an engine for the side that connects.
	 * @param identify whether the server's certificate must be for the host of its
	 * address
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
		parameters.setApplicationProtocols(HTTP2);
		return parameters;
	}

	/** Has no keys. */
	@Override
	public String toString() {
		return "TLS " + this.protocols;
	}

}
