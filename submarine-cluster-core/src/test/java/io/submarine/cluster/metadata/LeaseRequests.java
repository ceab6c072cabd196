package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.OperationTimeout;
import io.submarine.cluster.internal.client.observation.ObservedClient;

/** Acquires leases without blocking a thread, as the simulation requires. */
public final class LeaseRequests {

	private static final ValueCodec CODEC = new ValueCodec(new JsonMetadataSerializer());

	private LeaseRequests() {
	}

	public static CompletableFuture<ClusterLease> hold(ClusterClient client, Duration ttl) {
		MetadataCalls metadataCalls = new MetadataCalls(client, new ObservedClient(client, ObservationRegistry.NOOP),
				CODEC, OperationTimeout.DEFAULT);
		return HeldLease.grant(metadataCalls, ttl, client.scheduler().newLoop("a lease", client.ownTasks()))
			.toFuture(client.callbacks());
	}

}
