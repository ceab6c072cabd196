package io.submarine.cluster.internal.event;

import io.submarine.cluster.Cluster;

/**
 * A cluster from which listeners can receive events. {@link ClusterEventListeners} looks
 * up beans of this type instead of {@link Cluster}, so that a mocked {@code Cluster} bean
 * is ignored.
 */
public interface EventSource extends Cluster {

	@Override
	ClusterEventTemplate events();

}
