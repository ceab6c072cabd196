package io.submarine.cluster.internal.transport;

import java.util.List;

import io.grpc.ClientInterceptor;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a {@link ClusterPort} or a {@link GrpcConnector}. Immutable.
 *
 * @param limits the limits for callers of the port; the maximum size of a message is also
 * that of answers
 * @param links settings for outgoing connections
 * @param security authenticates both ends of each connection
 * @param interceptors called first for each outgoing call, whose channel has the server's
 * address as its authority
 * @param environment the name of the environment; a port rejects callers with another
 * one. Without a name at either end, nothing is compared
 */
public record TransportSettings(PortLimits limits, LinkSettings links, ConnectionSecurity security,
		List<ClientInterceptor> interceptors, @Nullable String environment) {

	/** Default limits, without authentication. */
	public static final TransportSettings DEFAULT = new TransportSettings(PortLimits.DEFAULT, LinkSettings.DEFAULT,
			ConnectionSecurity.NONE);

	/** Copies the list, and checks the name of the environment. */
	public TransportSettings {
		interceptors = List.copyOf(interceptors);
		if (environment != null && !environment.matches("[A-Za-z0-9._-]{1,64}")) {
			throw new IllegalArgumentException(
					"environment is '%s', must be up to 64 letters, digits, '.', '-' or '_'".formatted(environment));
		}
	}

	/** Creates settings without the name of an environment. */
	public TransportSettings(PortLimits limits, LinkSettings links, ConnectionSecurity security,
			List<ClientInterceptor> interceptors) {
		this(limits, links, security, interceptors, null);
	}

	/**
	 * Creates settings without interceptors.
	 * @param limits the limits for callers of the port
	 * @param links settings for outgoing connections
	 * @param security authenticates both ends of each connection
	 */
	public TransportSettings(PortLimits limits, LinkSettings links, ConnectionSecurity security) {
		this(limits, links, security, List.of());
	}

}
