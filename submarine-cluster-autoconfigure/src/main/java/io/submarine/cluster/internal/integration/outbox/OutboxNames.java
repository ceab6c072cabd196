package io.submarine.cluster.internal.integration.outbox;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;

import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.properties.ClusterName;

import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Names the outboxes of one cluster. The rows in the table and the cluster's record of
 * sent rows depend on these names, so they must never change.
 *
 * @param cluster distinguishes the clusters that can share a database
 * @param application the name of the application
 * @param isolated whether the cluster is a single instance that lasts for one test
 */
public record OutboxNames(String cluster, String application, boolean isolated) {

	/** The name of the property source that isolates a test from production. */
	public static final String ISOLATED_PROPERTIES = "submarineIsolatedCluster";

	/** The key in that source whose value the instances of one test cluster share. */
	public static final String TEST_CLUSTER = "submarine-test-cluster";

	private static final int MAX_LENGTH = 255;

	static OutboxNames of(Services cluster, ConfigurableEnvironment properties) {
		if (!cluster.displayName().equals(cluster.clusterName())) {
			// The name of a cluster in database mode includes its environment.
			return new OutboxNames(cluster.displayName(), cluster.applicationName(), false);
		}
		Optional<ClusterName> unlisted = Arrays.stream(ClusterName.values())
			.filter((name) -> name.cluster().equals(cluster.clusterName()) && !name.isListed(properties))
			.findAny();
		String environment = properties.getProperty(ClusterName.SUBMARINE.property("environment"));
		// An instance on a developer's machine must not take a deployment's rows.
		String name = (unlisted.isPresent() ? "standalone-" : "") + cluster.clusterName()
				+ ((environment != null) ? "/" + environment : "");
		// Cached test contexts share a database, but each has its own temporary cluster.
		PropertySource<?> test = properties.getPropertySources().get(ISOLATED_PROPERTIES);
		if (test != null && unlisted.isPresent() && test.containsProperty(unlisted.get().property("data-dir"))) {
			return new OutboxNames(name + "-" + UUID.randomUUID(), cluster.applicationName(), true);
		}
		Object shared = (test != null) ? test.getProperty(TEST_CLUSTER) : null;
		return new OutboxNames((shared != null) ? name + "-" + shared : name, cluster.applicationName(), false);
	}

	/**
	 * Returns the name for a transaction manager. Two managers may or may not share a
	 * database, so each has its own name.
	 */
	String forManager(String beanName) {
		String name = String.join(":", this.cluster, this.application, beanName);
		return (name.length() > MAX_LENGTH) ? UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString()
				: name;
	}

}
