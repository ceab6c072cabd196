package io.submarine.sample;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Lets the jar run as a single instance if no cluster has an address. A value in
 * {@code application.yml} would also start that cluster in a process that should belong
 * only to the workbench cluster.
 */
final class FallbackAddress {

	private static final String SUBMARINE = "submarine.server.addr";

	private FallbackAddress() {
	}

	static void apply(ConfigurableEnvironment environment) {
		Binder binder = Binder.get(environment);
		boolean configured = Stream.of(SUBMARINE, "workbench.server.addr")
			.flatMap((property) -> binder.bind(property, Bindable.listOf(String.class)).orElseGet(List::of).stream())
			.anyMatch((address) -> !address.isBlank());
		if (configured) {
			return;
		}
		CloudPlatform platform = CloudPlatform.getActive(environment);
		if (platform == null || platform == CloudPlatform.NONE) {
			set(environment, "single-instance");
		}
		else if (environment.containsProperty("spring.datasource.url")) {
			// A platform usually runs several instances. This is the library's default,
			// which the sample must know in order to pass it on to its interpreters.
			set(environment, "database:" + environment.getProperty("spring.application.name"));
		}
	}

	private static void set(ConfigurableEnvironment environment, String address) {
		environment.getPropertySources().addFirst(new MapPropertySource("fallbackAddress", Map.of(SUBMARINE, address)));
	}

}
