package io.submarine.cluster.internal.properties;

import java.time.Duration;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Integration with Spring Cloud service discovery.
 *
 * @param enabled Whether to expose cluster members as Spring Cloud service instances when
 * Spring Cloud is on the class path.
 * @param shutdownDelay Time for which an instance keeps serving requests during shutdown
 * after it has deregistered from the cluster. The delay gives callers time to stop
 * sending requests to the instance.
 */
@ConfigurationProperties("submarine.cluster.spring-cloud")
public record SpringCloudProperties(@DefaultValue("true") boolean enabled, @DefaultValue("1s") Duration shutdownDelay) {

	public SpringCloudProperties {
		Bounds.atMostHours("spring-cloud.shutdown-delay", shutdownDelay, 1);
		Bounds.check(!shutdownDelay.isNegative(), "spring-cloud.shutdown-delay", shutdownDelay, "not be negative",
				"Set the property to a positive duration, or to 0 to shut down without a delay.");
	}

}
