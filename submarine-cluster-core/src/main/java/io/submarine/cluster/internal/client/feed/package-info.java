/**
 * Reads the change feed, which is the ordered sequence of all changes in a cluster. Each
 * entry change, published event and member change is a
 * {@link io.submarine.cluster.internal.protocol.FeedItem} with a unique revision.
 * <p>
 * Start reading at {@link io.submarine.cluster.internal.client.feed.FeedFollower}.
 * Watches, event listeners, locks and the member directory use it to follow the change
 * feed. Readers that need the current entries first load them with a
 * {@link io.submarine.cluster.internal.client.feed.PrefixReader}.
 * <h2>Delivery and failure handling</h2>
 * <ul>
 * <li><b>Normal operation</b>: A reader receives the items in revision order, and
 * receives the items of one command together. The reader is called on an executor that it
 * chooses, one call at a time.</li>
 * <li><b>Server failure</b>: Reading resumes on another server with the next revision, so
 * the reader does not notice the failure.</li>
 * <li><b>Gaps</b>: The cluster retains a limited number of changes. A reader that
 * requests older changes first receives a {@link io.submarine.cluster.FeedGap} with the
 * missing revisions ({@code FeedListener.onGap}), followed by all retained changes. A
 * reader therefore never misses changes without being notified. {@code MetadataWatch} and
 * {@code EventWatch} decide how a gap is presented to the application.</li>
 * <li><b>Replaced data</b>: If the data of the cluster has been replaced,
 * {@code FeedListener.onReplaced} is called, followed by the subsequent changes. The
 * server detects the replacement from the history ID in the reader's cursor.</li>
 * <li><b>Client stop</b>: {@code FeedListener.onEnd} is called with the position from
 * which to resume. {@link io.submarine.cluster.internal.client.feed.FeedWatch} resumes
 * the application's watches from that position when the client is restarted.</li>
 * </ul>
 * <p>
 * All types in this package are immutable or thread-safe.
 */
@NullMarked
package io.submarine.cluster.internal.client.feed;

import org.jspecify.annotations.NullMarked;
