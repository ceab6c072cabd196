package io.submarine.cluster.internal.server.storage;

import io.submarine.cluster.internal.state.ClusterState;

/**
 * The state that a server had in memory when it stopped.
 *
 * @param index the index of the last log entry that the state includes, or 0 if the
 * server has applied nothing
 */
public record AppliedState(ClusterState state, long index) {

}
