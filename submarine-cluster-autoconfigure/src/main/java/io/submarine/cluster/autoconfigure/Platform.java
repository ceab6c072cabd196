package io.submarine.cluster.autoconfigure;

import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.Environment;

/**
 * Describes the platform on which this instance runs, and provides the property defaults
 * that are safe there. Setting {@code spring.main.cloud-platform} overrides the
 * detection.
 */
record Platform(Environment environment) {

	/**
	 * Covers the 30 seconds for which DNS responses are usually cached on Kubernetes.
	 */
	private static final String KUBERNETES_BOOTSTRAP_DELAY = "40s";

	boolean isKubernetes() {
		return CloudPlatform.KUBERNETES.isActive(this.environment);
	}

	boolean isAmazonEcs() {
		return !this.environment.containsProperty("spring.main.cloud-platform") && !isKubernetes()
				&& Stream.of("ECS_CONTAINER_METADATA_URI_V4", "ECS_CONTAINER_METADATA_URI")
					.anyMatch(this.environment::containsProperty);
	}

	/**
	 * Returns whether the pod's name ends with the ordinal that a StatefulSet assigns.
	 * The name of a pod in a Deployment ends with five random characters, which can all
	 * be digits.
	 */
	boolean isStatefulSet() {
		return Objects.requireNonNullElseGet(this.environment.getProperty("HOSTNAME"), LocalAddresses::hostName)
			.matches("[^.]+-\\d{1,4}(\\..*)?");
	}

	/**
	 * Returns whether a name server resolves host names. A JVM that reads a hosts file
	 * instead is not affected by the name server's cache.
	 */
	static boolean usesNameServer() {
		return System.getProperty("jdk.net.hosts.file") == null;
	}

	/**
	 * Returns whether Actuator can report the readiness state to a probe.
	 */
	static boolean hasHealthEndpoint(Predicate<String> hasClass) {
		return hasClass.test("org.springframework.boot.health.contributor.HealthIndicator")
				&& hasClass.test("org.springframework.boot.actuate.endpoint.annotation.Endpoint");
	}

	/**
	 * Returns whether this is a web application on Kubernetes that has no Actuator. Its
	 * readiness probe succeeds as soon as the web server has started.
	 */
	boolean isReadyWhenStarted(Predicate<String> hasClass) {
		return isKubernetes() && !hasHealthEndpoint(hasClass)
				&& hasClass.test("org.springframework.boot.web.server.WebServer");
	}

	/**
	 * Returns the defaults that differ from the general defaults. They affect only DNS
	 * discovery. A pod of a StatefulSet is not assumed to be ephemeral, because it may
	 * return with a persistent volume after it has disappeared from DNS.
	 */
	Map<String, Object> defaults(ClusterName name) {
		if (!isKubernetes()) {
			return Map.of();
		}
		return Map.of(name.property("ephemeral"), String.valueOf(!isStatefulSet()), name.property("bootstrap-delay"),
				usesNameServer() ? KUBERNETES_BOOTSTRAP_DELAY : "0");
	}

}
