/**
 * The low-level cluster client. Every instance has one client for each cluster that it
 * uses, whether or not the instance runs a server. The public API uses this package
 * through {@link io.submarine.cluster.internal.client.ClusterClient}, which is the best
 * place to start reading.
 * <h2>Finding the leader</h2> A call gets the leader from {@code Router.leader()}, which
 * costs one volatile read. The {@code Router} discovers the leader in the background by
 * sending status requests to the known servers in turn ({@code StatusRequests}). Each
 * response contains the server's role and the leader that the server knows, which is
 * queried next. From these responses, {@code LeaderSearch} determines the leader,
 * {@code ServerChoice} selects the <em>read server</em> that handles reads, streams and
 * keep-alives, and {@code Rejections} detects that all servers reject this client.
 * <p>
 * Each server is represented by a {@code ServerRoute}, which uses either a network
 * connection or direct calls within the process. Calls that need the leader wait while no
 * leader is known. The router searches for a new leader when a server responds that it is
 * not the leader, when a connection breaks, and when a response is overdue.
 * <h2>Lost responses</h2> If the response to a write is lost, the client resends the
 * write to the current leader with the same session and request number. The cluster
 * stores the result for each request number, so the write is applied only once and the
 * caller receives the original result. If no response arrives before the timeout, the
 * caller gets an {@link io.submarine.cluster.OutcomeUnknownException} and can resubmit
 * the write with the {@link io.submarine.cluster.RequestId} from that exception.
 * <p>
 * {@code WriteDispatcher} sends the writes, {@code WriteQueue} keeps them in order,
 * {@code Window} assigns their request numbers, and {@code SessionKeeper} maintains the
 * session. The complete protocol is described in
 * {@link io.submarine.cluster.internal.protocol}.
 * <h2>Switching to another data set</h2> A data set is the data of one bootstrapped,
 * restored or recovered cluster. Each request carries the ID of the data set that
 * {@code DataSetChoice} has selected, and servers with a different data set reject the
 * request. When the selection changes, the client discards the terms and revisions that
 * it has seen. The client's leases and session do not exist in the new data set. Writes
 * that were sent but not answered therefore fail with an unknown outcome, and all other
 * writes are sent in a new session.
 * <h2>Other components</h2>
 * <ul>
 * <li>{@code RoutedClusterClient} implements the lifecycle. {@code RunningClient} holds
 * the components that exist while the client is running.</li>
 * <li>{@code Reads} sends queries and retries them on other servers. A {@code ShortRead}
 * saves a round trip with the help of {@code FollowerTerms}. {@code KeepAlives} sends
 * lease renewals and heartbeats. {@code Streams} resumes change feeds and scans on
 * another server after a failure. {@code SharedFeed} serves all readers of the change
 * feed from one stream.</li>
 * <li>{@code Call} is the base class for all requests in flight. {@code ClientThread}
 * fails a call when it times out.</li>
 * <li>The {@code retry} package contains the retry queue, which commits writes in the
 * background.</li>
 * <li>The {@code feed} package reads the change feed, {@code lease} renews leases, and
 * {@code observation} records Micrometer observations.</li>
 * </ul>
 * <h2>Threading</h2> Responses arrive on engine threads, which must never block or run
 * application code. A blocking call blocks only the calling thread. Functions that the
 * application chains to a future run on {@code callbacks()}, where a blocking task does
 * not delay other tasks. Watches, of which there can be thousands, share the bounded pool
 * of {@code watchers()}.
 */
@NullMarked
package io.submarine.cluster.internal.client;

import org.jspecify.annotations.NullMarked;
