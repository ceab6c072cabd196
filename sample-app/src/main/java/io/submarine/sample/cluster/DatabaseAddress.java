package io.submarine.sample.cluster;

import java.util.List;
import java.util.Optional;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Determines from the configuration whether a cluster uses database mode.
 */
public final class DatabaseAddress {

	private DatabaseAddress() {
	}

	/**
	 * Returns the configured address of a cluster in database mode.
	 * @param cluster the name of the cluster
	 * @param environment the application's configuration
	 * @return an address such as {@code database:workbench}, or nothing if the cluster
	 * does not use database mode
	 */
	public static Optional<String> of(String cluster, Environment environment) {
		return Binder.get(environment)
			.bind(cluster.replace('-', '.') + ".addr", Bindable.listOf(String.class))
			.orElseGet(List::of)
			.stream()
			.filter((address) -> address.strip().matches("(?i)database:.*"))
			.findFirst();
	}

}
