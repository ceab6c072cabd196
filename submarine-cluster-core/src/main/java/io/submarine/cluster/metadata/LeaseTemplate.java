package io.submarine.cluster.metadata;

import java.time.Duration;

import io.submarine.cluster.internal.client.ClusterClient;

/**
 * The {@link ClusterLeases} implementation. Each method sends a request through
 * {@link MetadataCalls} and blocks until the reply arrives.
 */
record LeaseTemplate(MetadataCalls metadataCalls) implements ClusterLeases {

	@Override
	public ClusterLease hold(Duration ttl) {
		ClusterClient client = this.metadataCalls.client;
		return HeldLease
			.grant(this.metadataCalls.blocking(), ttl, client.scheduler().newLoop("a lease", client.ownTasks()))
			.await();
	}

	@Override
	public long grant(Duration ttl) {
		return this.metadataCalls.blocking().grant(ttl).await();
	}

	@Override
	public Duration keepAlive(long leaseId) {
		return this.metadataCalls.blocking().keepAlive(leaseId).await();
	}

	@Override
	public void revoke(long leaseId) {
		this.metadataCalls.blocking().revoke(leaseId).await();
	}

}
