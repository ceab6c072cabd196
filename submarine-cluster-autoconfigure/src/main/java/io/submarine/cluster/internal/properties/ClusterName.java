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

	/**
	 * Name of an internal property that marks a cluster as configured.
	 * {@code IsolatedCluster} clears the address properties, so it sets this marker for
	 * each cluster that originally had addresses. Otherwise, those clusters would not be
	 * created.
	 */
	public static final String ISOLATED = "isolated";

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
		boolean separate = WorkbenchClusterProperties.NAMES.contains(name) || name.equals(ISOLATED);
		return (separate ? this.prefix : ClusterProperties.PREFIX) + "." + name;
	}

	/**
	 * Returns whether the configuration asks for this cluster, regardless of the
	 * {@code enabled} property. A cluster is wanted if its address property is set. The
	 * submarine cluster is also wanted if neither cluster has addresses.
	 */
	public boolean isWanted(Environment environment) {
		return isListed(environment) || environment.containsProperty(property(ISOLATED))
				|| (this == SUBMARINE && !WORKBENCH.isWanted(environment));
	}

	public boolean isListed(Environment environment) {
		return !ServerAddresses.list(environment, this.addressProperty).isEmpty();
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
