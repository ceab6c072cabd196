package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * The properties for a run that is not meant to serve: a test, or a step of a build. Each
 * cluster of the application becomes one of its own, without data. It needs nothing that
 * only production has, and touches none of its servers, directories and secrets.
 */
final class IsolatedCluster {

	private static final List<String> CLEARED = List.of("self", "restore-from", "security.secret",
			"security.secret-file", "security.ssl.bundle", "security.ssl.server-names");

	/** Kept for tests that look at them, unless they need a variable that is not set. */
	private static final List<String> NAMES = List.of("environment", "member.id", "member.host", "member.port");

	private final Path folder = Path.of(System.getProperty("java.io.tmpdir"), "submarine-cluster-" + UUID.randomUUID());

	/** Where its servers keep their data. It does not exist before one starts. */
	Path folder() {
		return this.folder;
	}

	MapPropertySource properties(ConfigurableEnvironment environment) {
		Map<String, Object> properties = new HashMap<>();
		List<String> names = new ArrayList<>();
		Stream.of("group-id", "host", "port").forEach((name) -> names.add(InterpreterProperties.PREFIX + "." + name));
		for (ClusterName cluster : ClusterName.values()) {
			if (cluster.isListed(environment)) {
				properties.put(cluster.property(ClusterName.ISOLATED), true);
			}
			properties.put(cluster.addressProperty(), "");
			properties.put(cluster.property("role"), "auto");
			properties.put(cluster.property("security.mode"), "auto");
			properties.put(cluster.property("bind-address"), "127.0.0.1");
			properties.put(cluster.property("data-dir"), this.folder.toString());
			CLEARED.forEach((name) -> properties.put(cluster.property(name), ""));
			NAMES.forEach((name) -> names.add(cluster.property(name)));
			String journal = cluster.property("retry-queue.journal");
			if (environment.containsProperty(journal)) {
				properties.put(journal, this.folder.resolve("journal").toString());
			}
		}
		PropertyCheck check = new PropertyCheck(environment);
		names.stream().filter((name) -> check.unresolved(name) != null).forEach((name) -> properties.put(name, ""));
		return new MapPropertySource("submarineIsolatedCluster", properties);
	}

}
