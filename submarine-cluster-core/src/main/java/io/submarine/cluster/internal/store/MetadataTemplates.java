package io.submarine.cluster.internal.store;

import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.stream.Stream;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.OperationTimeout;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.MetadataSerializer;

import org.springframework.beans.BeanUtils;

/**
 * A factory for {@link ClusterMetadataTemplate} instances. It calls the template's
 * package-private constructor through reflection, because a public constructor would
 * expose the internal {@link ClusterClient} type in the public API.
 */
public final class MetadataTemplates {

	private static final Constructor<?> CONSTRUCTOR = Stream.of(ClusterMetadataTemplate.class.getDeclaredConstructors())
		.filter((constructor) -> constructor.getParameterTypes()[0] == ClusterClient.class)
		.findFirst()
		.orElseThrow();

	private MetadataTemplates() {
	}

	/**
	 * Creates a template that uses the JSON serializer and the default timeout.
	 */
	public static ClusterMetadataTemplate of(ClusterClient client) {
		return of(client, new JsonMetadataSerializer(), OperationTimeout.DEFAULT);
	}

	public static ClusterMetadataTemplate of(ClusterClient client, MetadataSerializer serializer, Duration timeout) {
		return of(client, serializer, timeout, ObservationRegistry.NOOP);
	}

	public static ClusterMetadataTemplate of(ClusterClient client, MetadataSerializer serializer, Duration timeout,
			ObservationRegistry observations) {
		return (ClusterMetadataTemplate) BeanUtils.instantiateClass(CONSTRUCTOR, client, serializer,
				OperationTimeout.check(timeout), observations);
	}

}
