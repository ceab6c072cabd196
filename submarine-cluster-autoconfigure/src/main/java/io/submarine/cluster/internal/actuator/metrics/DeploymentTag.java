package io.submarine.cluster.internal.actuator.metrics;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.config.MeterFilter;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.DefaultAddress;
import io.submarine.cluster.internal.properties.ServerAddresses;

import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Adds the tag {@code deployment} to the library's meters, because the tag
 * {@code cluster} has the same value in every application. The value is derived from the
 * cluster's address, so that different applications in one cluster agree on it. Only the
 * lowest address of a server list is used, which survives most changes of the list.
 */
public final class DeploymentTag implements MeterFilter {

	private static final String KEY = "deployment";

	private final Map<String, Tag> tags = new HashMap<>();

	public DeploymentTag(Environment environment, String application) {
		for (ClusterName name : ClusterName.values()) {
			String database = DefaultAddress.databaseName(name, environment);
			String address = ServerAddresses.list(environment, name.addressProperty())
				.stream()
				.filter((entry) -> !entry.equalsIgnoreCase(ServerAddresses.SINGLE_INSTANCE))
				.min(Comparator.naturalOrder())
				.orElse((database != null) ? "database:" + database : application);
			String stage = environment.getProperty(name.property("environment"));
			this.tags.put(name.cluster(), Tag.of(KEY, StringUtils.hasText(stage) ? address + "/" + stage : address));
		}
	}

	@Override
	public Meter.Id map(Meter.Id id) {
		Tag tag = id.getName().startsWith(Meters.PREFIX) ? this.tags.get(id.getTag("cluster")) : null;
		// A common tag of the application takes precedence.
		return (tag != null && id.getTag(KEY) == null) ? id.withTag(tag) : id;
	}

}
