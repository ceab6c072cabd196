/**
 * Reads the feed: the sequence of all changes of a cluster. A change of an entry, an
 * event, or a change of a member is one
 * {@link io.submarine.cluster.internal.feed.FeedItem} with its own revision. Watches,
 * event listeners, locks and the directory of members follow it with a
 * {@link io.submarine.cluster.internal.feed.FeedFollower}, and read what they start from
 * with a {@link io.submarine.cluster.internal.feed.PrefixReader}.
 *
 * <h2>What a reader sees</h2>
 * <ul>
 * <li><b>Normally</b>: the items in the order of their revisions, those of one command
 * together, in one call at a time on an executor of its choice.</li>
 * <li><b>After the loss of a server</b>: no difference. Reading continues at another
 * server with the next revision.</li>
 * <li><b>After a gap</b>: the cluster retains a limited number of changes. A reader that
 * asks for older ones first gets a {@link io.submarine.cluster.FeedGap} with the missing
 * revisions ({@code FeedListener.onGap}), then all changes that are retained. It never
 * misses changes silently. {@code MetadataWatch} and {@code EventWatch} decide what users
 * see of a gap.</li>
 * <li><b>After the data was replaced</b>: {@code FeedListener.onReplaced}, then the
 * changes that follow. The server finds that out by the data set in the cursor.</li>
 * <li><b>After a stop of the client</b>: {@code FeedListener.onEnd}, with the position to
 * continue from. {@link io.submarine.cluster.internal.feed.FeedWatch} does that for the
 * watches of users.</li>
 * </ul>
 * Types here are immutable or thread-safe.
 */
@NullMarked
package io.submarine.cluster.internal.feed;

import org.jspecify.annotations.NullMarked;
