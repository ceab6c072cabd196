/**
 * Maintains this instance's local copy of the cluster members. Start reading at
 * {@code FeedClusterMembers}, which serves lookups from an immutable
 * {@code MemberTable}. {@code MemberReader} loads the members and keeps the table up to
 * date from the change feed.
 * <p>
 * The classes in this package are thread-safe. Failed reads are retried in the
 * background.
 */
@NullMarked
package io.submarine.cluster.internal.discovery;

import org.jspecify.annotations.NullMarked;
