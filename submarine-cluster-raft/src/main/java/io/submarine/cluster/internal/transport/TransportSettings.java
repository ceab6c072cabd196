package io.submarine.cluster.internal.transport;

import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.jspecify.annotations.Nullable;

/**
 * The immutable settings of a {@link ClusterPort} or a {@link NetworkConnector}.
 *
 * @param limits the limits that the port applies to its callers; the maximum message size
 * also applies to responses on outgoing connections
 * @param links the settings for outgoing connections
 * @param security the mechanism that authenticates both sides of each connection
 * @param environment the name of the environment, or {@code null}. A port rejects callers
 * from a different environment, also if only one side has a name
 */
public record TransportSettings(PortLimits limits, LinkSettings links, ConnectionSecurity security,
		@Nullable String environment) {

	/**
	 * Settings with the default limits and no authentication.
	 */
	public static final TransportSettings DEFAULT = new TransportSettings(PortLimits.DEFAULT, LinkSettings.DEFAULT,
			ConnectionSecurity.NONE);

	/**
	 * Validates the environment name.
	 */
	public TransportSettings {
		if (environment != null && !environment.matches("[A-Za-z0-9._-]{1,64}")) {
			throw new IllegalArgumentException(
					"environment is '%s', but must consist of 1 to 64 letters, digits, '.', '-' or '_'"
						.formatted(environment));
		}
	}

	/**
	 * Creates settings without an environment name.
	 * @param limits the limits that the port applies to its callers
	 * @param links the settings for outgoing connections
	 * @param security the mechanism that authenticates both sides of each connection
	 */
	public TransportSettings(PortLimits limits, LinkSettings links, ConnectionSecurity security) {
		this(limits, links, security, null);
	}

}
