/**
 * The copy of the members in this process. {@code FeedClusterDirectory} answers from a
 * {@code MemberTable}, which {@code MemberReader} keeps up to date from the feed.
 * Thread-safe. A read that fails is repeated.
 */
@NullMarked
package io.submarine.cluster.internal.discovery;

import org.jspecify.annotations.NullMarked;
