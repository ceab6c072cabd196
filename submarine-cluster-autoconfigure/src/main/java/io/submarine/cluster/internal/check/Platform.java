package io.submarine.cluster.internal.check;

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

}
