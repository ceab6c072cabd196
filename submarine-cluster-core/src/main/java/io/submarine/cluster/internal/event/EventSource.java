package io.submarine.cluster.internal.event;

import io.submarine.cluster.Cluster;

/**
 * A cluster whose events listeners can receive. {@link ClusterEventListeners} uses the
 * beans of this type, which a mock of a {@link Cluster} is not.
 */
public interface EventSource extends Cluster {

	@Override
	ClusterEventTemplate events();

}
