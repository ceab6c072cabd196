package io.submarine.cluster.internal.properties;

import java.util.Arrays;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The clusters that an instance can belong to, each with the names of its configuration
 * properties.
 */
public enum ClusterName {

	SUBMARINE("submarine-server", "submarine.server.addr", ClusterProperties.PREFIX),

	WORKBENCH("workbench-server", "workbench.server.addr", WorkbenchClusterProperties.PREFIX);

	private final String cluster;

	private final String addressProperty;

	private final String prefix;

	ClusterName(String cluster, String addressProperty, String prefix) {
		this.cluster = cluster;
		this.addressProperty = addressProperty;
		this.prefix = prefix;
	}

	public String cluster() {
		return this.cluster;
	}

	public String addressProperty() {
		return this.addressProperty;
	}

	public String prefix() {
		return this.prefix;
	}

	/**
	 * Returns the full name under which a property is set for this cluster. Most
	 * properties are shared, so their names are the same for both clusters.
	 */
	public String property(String name) {
		return (WorkbenchClusterProperties.NAMES.contains(name) ? this.prefix : ClusterProperties.PREFIX) + "." + name;
	}

	/**
	 * Returns whether the configuration asks for this cluster, regardless of the
	 * {@code enabled} property. A cluster is wanted if its address property is set. The
	 * submarine cluster is also wanted if neither cluster has addresses.
	 */
	public boolean isWanted(Environment environment) {
		return !ServerAddresses.text(environment, this.addressProperty).isEmpty()
				|| (this == SUBMARINE && !WORKBENCH.isWanted(environment));
	}

	/** Returns whether the cluster has a server list or uses database mode. */
	public boolean isListed(Environment environment) {
		return !ServerAddresses.list(environment, this.addressProperty).isEmpty()
				&& !ServerAddresses.isSingleInstance(environment, this.addressProperty);
	}

	/**
	 * Returns the value of this cluster's {@code enabled} property. Conditions use this
	 * method because it is cheaper than binding all properties.
	 */
	public boolean isEnabled(Environment environment) {
		return Binder.get(environment)
			.bind(property("enabled"), Boolean.class)
			.orElseGet(() -> this == SUBMARINE || SUBMARINE.isEnabled(environment));
	}

	/** Returns whether the application takes part in at least one cluster. */
	public static boolean isAnyEnabled(Environment environment) {
		return Arrays.stream(values()).anyMatch((name) -> name.isWanted(environment) && name.isEnabled(environment));
	}

}
