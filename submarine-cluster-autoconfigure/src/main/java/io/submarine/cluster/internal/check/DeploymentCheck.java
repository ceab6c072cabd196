package io.submarine.cluster.internal.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Checks at startup the requirements of the deployment guide that an instance can
 * observe. A mistake is only logged, because the cluster still works, and a failed
 * startup would block the rollout.
 */
public record DeploymentCheck(Environment environment, Container container) {

	private static final Logger log = Loggers.get(DeploymentCheck.class);

	private static final String INDICATOR = "submarineCluster";

	public void checkSignal() {
		String shell = this.container.shellThatIgnoresSigterm();
		if (shell != null) {
			log.warn("This JVM will not receive SIGTERM, because process 1 of its container is the shell '{}', which "
					+ "does not forward signals. This instance will be killed without a graceful shutdown, "
					+ "so a rolling update can interrupt writes until the other servers have elected a new Raft leader. "
					+ "Use the exec form of ENTRYPOINT, or start the JVM with 'exec java' in your script.", shell);
		}
	}

	public void checkVolume(ClusterName name, Path data) {
		if (this.container.isInWritableLayer(withoutLinks(data.toAbsolutePath().normalize()))) {
			log.error("The data directory {} is not on a volume, so this instance loses its copy of the data whenever "
					+ "its container restarts. All data is lost if the containers of all servers restart together. "
					+ "Mount a persistent volume, and set {} to its path.", data, name.property("data-dir"));
		}
	}

	/**
	 * Resolves the symbolic links in the part of the path that already exists.
	 */
	private static Path withoutLinks(Path path) {
		Path parent = path.getParent();
		try {
			return (parent == null || Files.exists(path)) ? path.toRealPath()
					: withoutLinks(parent).resolve(parent.relativize(path));
		}
		catch (IOException ex) {
			return path;
		}
	}

	/**
	 * Logs a warning if a probe depends on the health of the cluster. The readiness group
	 * is checked only on Kubernetes, because elsewhere it need not control the routing of
	 * requests.
	 */
	public void checkProbes() {
		if (includesCluster("liveness")) {
			log.warn(
					"The health group 'liveness' includes the indicator '{}'. If the cluster loses its quorum, all "
							+ "instances will be restarted repeatedly, which delays the recovery. Set "
							+ "management.endpoint.health.group.liveness.include to a list without that indicator.",
					INDICATOR);
		}
		if (CloudPlatform.KUBERNETES.isActive(this.environment) && includesCluster("readiness")) {
			log.warn("The health group 'readiness' includes the indicator '{}'. If the cluster loses its quorum, all "
					+ "pods become unready, and the whole application stops receiving requests. Set "
					+ "management.endpoint.health.group.readiness.include to a list without that indicator. The "
					+ "indicator 'readinessState' already waits until a new server has joined the cluster.", INDICATOR);
		}
	}

	/**
	 * Returns whether a health group contains the cluster's indicator. A group that is
	 * configured without an {@code include} property contains all indicators.
	 */
	private boolean includesCluster(String group) {
		Binder binder = Binder.get(this.environment);
		String prefix = "management.endpoint.health.group." + group;
		if (!binder.bind(prefix, Bindable.mapOf(String.class, Object.class)).isBound()
				|| !binder.bind("management.health.submarine-cluster.enabled", Boolean.class).orElse(true)) {
			return false;
		}
		Set<String> include = binder.bind(prefix + ".include", Bindable.setOf(String.class)).orElseGet(Set::of);
		Set<String> exclude = binder.bind(prefix + ".exclude", Bindable.setOf(String.class)).orElseGet(Set::of);
		return (include.isEmpty() || include.stream()
			.map(String::strip)
			.anyMatch((name) -> name.equals("*") || name.startsWith(INDICATOR)))
				&& exclude.stream().map(String::strip).noneMatch((name) -> name.equals("*") || name.equals(INDICATOR));
	}

}
