package io.submarine.cluster.metadata;

import java.time.Duration;

import io.submarine.cluster.internal.client.ClusterClient;

/** Waits for the answers of calls on leases. */
record LeaseTemplate(MetadataCalls calls) implements ClusterLeases {

	@Override
	public ClusterLease hold(Duration ttl) {
		ClusterClient client = this.calls.client;
		return HeldLease.grant(this.calls, ttl, client.scheduler().newLoop("a lease", client.ownTasks())).await();
	}

	@Override
	public long grant(Duration ttl) {
		return this.calls.grant(ttl).await();
	}

	@Override
	public Duration keepAlive(long leaseId) {
		return this.calls.keepAlive(leaseId).await();
	}

	@Override
	public void revoke(long leaseId) {
		this.calls.revoke(leaseId).await();
	}

}
