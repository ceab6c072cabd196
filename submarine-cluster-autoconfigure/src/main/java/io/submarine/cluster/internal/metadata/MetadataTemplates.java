package io.submarine.cluster.internal.metadata;

import java.time.Duration;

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
		try {
			return BeanUtils.instantiateClass(
					ClusterMetadataTemplate.class.getDeclaredConstructor(ClusterClient.class, MetadataSerializer.class,
							Duration.class, ObservationRegistry.class),
					client, serializer, TimeLimit.check(timeout), observations);
		}
		catch (NoSuchMethodException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
