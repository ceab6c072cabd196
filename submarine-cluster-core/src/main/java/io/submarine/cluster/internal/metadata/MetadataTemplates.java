package io.submarine.cluster.internal.metadata;

import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.stream.Stream;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.TimeLimit;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.MetadataSerializer;

import org.springframework.beans.BeanUtils;

/**
 * Creates templates. It uses reflection, because a constructor that other packages can
 * call would make the client a part of the API.
 */
public final class MetadataTemplates {

	private static final Constructor<?> CONSTRUCTOR = Stream.of(ClusterMetadataTemplate.class.getDeclaredConstructors())
		.filter((constructor) -> constructor.getParameterTypes()[0] == ClusterClient.class)
		.findFirst()
		.orElseThrow();

	private MetadataTemplates() {
	}

	/** With JSON, and the default timeout. */
	public static ClusterMetadataTemplate of(ClusterClient client) {
		return of(client, new JsonMetadataSerializer(), TimeLimit.DEFAULT);
	}

	public static ClusterMetadataTemplate of(ClusterClient client, MetadataSerializer serializer, Duration timeout) {
		return of(client, serializer, timeout, ObservationRegistry.NOOP);
	}

	public static ClusterMetadataTemplate of(ClusterClient client, MetadataSerializer serializer, Duration timeout,
			ObservationRegistry observations) {
		return (ClusterMetadataTemplate) BeanUtils.instantiateClass(CONSTRUCTOR, client, serializer,
				TimeLimit.check(timeout), observations);
	}

}
