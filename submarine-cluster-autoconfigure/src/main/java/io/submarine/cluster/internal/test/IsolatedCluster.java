package io.submarine.cluster.internal.test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import io.submarine.cluster.internal.check.PropertyCheck;
import io.submarine.cluster.internal.integration.outbox.OutboxNames;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.InterpreterProperties;
import io.submarine.cluster.internal.properties.RaftModule;
import io.submarine.cluster.internal.properties.ServerAddresses;

import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Provides property overrides that isolate a test or a build step from production. Each
 * configured cluster is replaced by an empty single-instance cluster on the loopback
 * interface. The application then needs no production-only settings, and does not access
 * the configured servers, data directories or secrets. Without the {@link RaftModule},
 * each cluster uses the application's database under a random name.
 */
public final class IsolatedCluster {

	/** The property with the prefix of the names whose rows are deleted at shutdown. */
	public static final String TEMPORARY = "submarine-temporary-cluster";

	private static final List<String> CLEARED = List.of("security.secret", "security.secret-file",
			"security.ssl.bundle", "security.ssl.server-names");

	/**
	 * Properties that keep their configured values because tests may assert on them. They
	 * are only cleared if they contain a placeholder that cannot be resolved.
	 */
	private static final List<String> NAMES = List.of("environment", "member.id", "member.host", "member.port");

	private final String name = "test-" + UUID.randomUUID();

	private final Path directory = Path.of(System.getProperty("java.io.tmpdir"), "submarine-cluster-" + this.name);

	/**
	 * Returns the temporary directory in which the isolated servers store their data. The
	 * directory is not created until a server starts.
	 */
	public Path directory() {
		return this.directory;
	}

	public MapPropertySource properties(ConfigurableEnvironment environment) {
		Map<String, Object> properties = new HashMap<>();
		List<String> names = new ArrayList<>();
		names.add(InterpreterProperties.PREFIX + ".group-id");
		NAMES.forEach((name) -> names.add(ClusterProperties.PREFIX + "." + name));
		CLEARED.forEach((name) -> properties.put(ClusterProperties.PREFIX + "." + name, ""));
		properties.put(ClusterProperties.PREFIX + ".security.mode", "auto");
		for (ClusterName cluster : ClusterName.values()) {
			String address = RaftModule.isPresent() ? ServerAddresses.SINGLE_INSTANCE
					: "database:%s-%s".formatted(this.name, cluster.cluster());
			properties.put(cluster.addressProperty(), cluster.isWanted(environment) ? address : "");
			properties.put(cluster.property("role"), "auto");
			properties.put(cluster.property("bind-address"), "127.0.0.1");
			properties.put(cluster.property("data-dir"), this.directory.toString());
			properties.put(cluster.property("self"), RaftModule.isPresent() ? "" : "127.0.0.1");
			properties.put(cluster.property("restore-from"), "");
		}
		if (!RaftModule.isPresent()) {
			properties.put(TEMPORARY, this.name);
			// An embedded database is fine for a test, even if the build runs in a pod.
			properties.put("spring.main.cloud-platform", "none");
		}
		PropertyCheck check = new PropertyCheck(environment);
		names.stream().filter((name) -> check.unresolved(name) != null).forEach((name) -> properties.put(name, ""));
		return new MapPropertySource(OutboxNames.ISOLATED_PROPERTIES, properties);
	}

}
