package io.submarine.cluster.internal.check;

import java.util.function.Predicate;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.Environment;

/**
 * Describes the platform on which this instance runs. Setting
 * {@code spring.main.cloud-platform} overrides the detection.
 */
public record Platform(Environment environment) {

	public boolean isKubernetes() {
		return CloudPlatform.KUBERNETES.isActive(this.environment);
	}

	/**
	 * Returns whether Actuator can report the readiness state to a probe.
	 */
	private static boolean hasHealthEndpoint(Predicate<String> hasClass) {
		return hasClass.test("org.springframework.boot.health.contributor.HealthIndicator")
				&& hasClass.test("org.springframework.boot.actuate.endpoint.annotation.Endpoint");
	}

	/**
	 * Returns whether this is a web application on Kubernetes that has no Actuator. Its
	 * readiness probe succeeds as soon as the web server has started.
	 */
	public boolean isReadyWhenStarted(Predicate<String> hasClass) {
		return isKubernetes() && !hasHealthEndpoint(hasClass)
				&& hasClass.test("org.springframework.boot.web.server.WebServer");
	}

}
