/**
 * Stores notes in the cluster's key-value store and implements all operations on them.
 * Start reading at {@link io.submarine.sample.note.Notes}.
 * <p>
 * Methods block and can be called from any thread. If a call is rejected because it is
 * invalid or conflicts with another change, nothing is written and the exception explains
 * why. Cluster failures are thrown as a {@link io.submarine.cluster.ClusterException}.
 */
@NullMarked
package io.submarine.sample.note;

import org.jspecify.annotations.NullMarked;
