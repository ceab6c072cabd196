package io.submarine.cluster.internal.transport;

import java.util.List;

import io.grpc.ClientInterceptor;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.jspecify.annotations.Nullable;

/**
 * The immutable settings of a {@link ClusterPort} or a {@link GrpcConnector}.
 *
 * @param limits the limits that the port applies to its callers; the maximum message size
 * also applies to responses on outgoing connections
 * @param links the settings for outgoing connections
 * @param security the mechanism that authenticates both sides of each connection
 * @param interceptors gRPC interceptors that are applied first to each outgoing call; the
 * authority of the call's channel is the server's address
 * @param environment the name of the environment, or {@code null}. A port rejects callers
 * from a different environment, also if only one side has a name
 */
public record TransportSettings(PortLimits limits, LinkSettings links, ConnectionSecurity security,
		List<ClientInterceptor> interceptors, @Nullable String environment) {

	/**
	 * Settings with the default limits and no authentication.
	 */
	public static final TransportSettings DEFAULT = new TransportSettings(PortLimits.DEFAULT, LinkSettings.DEFAULT,
			ConnectionSecurity.NONE);

	/**
	 * Copies the list of interceptors and validates the environment name.
	 */
	public TransportSettings {
		interceptors = List.copyOf(interceptors);
		if (environment != null && !environment.matches("[A-Za-z0-9._-]{1,64}")) {
			throw new IllegalArgumentException(
					"environment is '%s', but must consist of 1 to 64 letters, digits, '.', '-' or '_'"
						.formatted(environment));
		}
	}

	/**
	 * Creates settings without an environment name.
	 */
	public TransportSettings(PortLimits limits, LinkSettings links, ConnectionSecurity security,
			List<ClientInterceptor> interceptors) {
		this(limits, links, security, interceptors, null);
	}

	/**
	 * Creates settings without interceptors and without an environment name.
	 * @param limits the limits that the port applies to its callers
	 * @param links the settings for outgoing connections
	 * @param security the mechanism that authenticates both sides of each connection
	 */
	public TransportSettings(PortLimits limits, LinkSettings links, ConnectionSecurity security) {
		this(limits, links, security, List.of());
	}

}
