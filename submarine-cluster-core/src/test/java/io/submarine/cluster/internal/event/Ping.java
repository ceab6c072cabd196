package io.submarine.cluster.internal.event;

import io.submarine.cluster.event.ClusterEventType;

/**
 * Another event for tests.
 *
 * @param number which one
 */
@ClusterEventType("test.ping")
record Ping(int number) {

}
