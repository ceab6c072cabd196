package io.submarine.cluster.internal.properties;

import java.nio.file.Path;
import java.util.List;

import io.submarine.cluster.internal.properties.ClusterProperties.Role;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The properties that can be set separately for the workbench cluster. Both clusters
 * share all other {@link ClusterProperties}.
 *
 * @param enabled Whether this instance takes part in the workbench cluster. Defaults to
 * 'submarine.cluster.enabled'.
 * @param role Role of this instance in the workbench cluster. Defaults to
 * 'submarine.cluster.role'.
 * @param self Address at which other instances of the workbench cluster reach this
 * instance. Defaults to 'submarine.cluster.self', unless that address is valid only in
 * the submarine cluster.
 * @param bindAddress Host name or IP address, optionally followed by a port, on which the
 * server of the workbench cluster listens. Defaults to 'submarine.cluster.bind-address',
 * without its port if this instance belongs to both clusters.
 * @param dataDir Directory in which the server of the workbench cluster stores its data.
 * Defaults to 'submarine.cluster.data-dir'.
 * @param restoreFrom Backup file, or data directory of a stopped server, from which a new
 * workbench cluster restores its initial data.
 */
@ConfigurationProperties(WorkbenchClusterProperties.PREFIX)
public record WorkbenchClusterProperties(@Nullable Boolean enabled, @Nullable Role role, @Nullable String self,
		@Nullable String bindAddress, @Nullable Path dataDir, @Nullable Path restoreFrom) {

	public static final String PREFIX = "workbench.cluster";

	public static final List<String> NAMES = List.of("enabled", "role", "self", "bind-address", "data-dir",
			"restore-from");

	public static WorkbenchClusterProperties of(Environment environment) {
		return Binder.get(environment).bindOrCreate(PREFIX, WorkbenchClusterProperties.class);
	}

	/**
	 * Returns the effective properties of the workbench cluster. The default addresses
	 * are separate arguments, because the shared addresses may be valid only in the
	 * submarine cluster.
	 */
	public ClusterProperties applyTo(ClusterProperties shared, @Nullable String defaultSelf,
			@Nullable String defaultBindAddress) {
		return new ClusterProperties((this.enabled != null) ? this.enabled : shared.enabled(),
				(this.role != null) ? this.role : shared.role(), (this.self != null) ? this.self : defaultSelf,
				(this.bindAddress != null) ? this.bindAddress : defaultBindAddress,
				(this.dataDir != null) ? this.dataDir : shared.dataDir(), this.restoreFrom, shared.environment(),
				shared.untestedJraftVersion(), shared.minFreeDisk(), shared.awaitQuorum(), shared.startupTimeout(),
				shared.onQuorumLoss(), shared.operationTimeout(), shared.electionTimeout(), shared.stallTimeout(),
				shared.heartbeatInterval(), shared.heartbeatTimeout(), shared.database(), shared.member(),
				shared.feed(), shared.server(), shared.events(), shared.topics(), shared.jobs(), shared.metadata(),
				shared.retryQueue(), shared.sessions(), shared.rateLimits(), shared.tasks(), shared.security());
	}

}
