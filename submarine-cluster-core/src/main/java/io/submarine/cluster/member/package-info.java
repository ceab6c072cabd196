/**
 * Discovery of the members of a cluster. Each instance registers itself as a member and
 * can look up all other members. The main entry point is
 * {@link io.submarine.cluster.member.ClusterMembers}.
 * <p>
 * All types in this package are thread-safe or immutable. Lookups are served from a local
 * copy that is kept up to date through the cluster's change feed. If the quorum is lost,
 * lookups return the last known members. If the members could not be loaded yet, lookups
 * throw a {@link io.submarine.cluster.ReadFailedException} instead of returning an empty
 * result.
 */
@NullMarked
package io.submarine.cluster.member;

import org.jspecify.annotations.NullMarked;
