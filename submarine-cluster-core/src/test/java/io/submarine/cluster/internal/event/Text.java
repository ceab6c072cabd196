package io.submarine.cluster.internal.event;

import io.submarine.cluster.event.ClusterEventType;

/**
 * What tests publish.
 *
 * @param text says which
 */
@ClusterEventType("text")
record Text(String text) {

}
