/**
 * The client of a cluster: every process has one for each of its clusters, whether it
 * runs a server or not. The API packages use it through
 * {@link io.submarine.cluster.internal.client.ClusterClient}.
 *
 * <h2>How does a call find the leader?</h2>
 *
 * It asks {@code Router.leader()}, which is one volatile read. The {@code Router} has
 * found the leader before: it asks the known servers for their status, one after the
 * other ({@code StatusQuestions}). Each answer has the server's role and the leader that
 * it knows, which is asked next. From the answers, {@code LeaderSearch} concludes who
 * leads, {@code ServerChoice} which server is used for reads, and {@code Rejections} that
 * none will accept this client. There is one {@code ServerRoute} for each server, over a
 * connection or within the process. While no leader is known, calls wait. The router
 * looks for a new leader when a server answers that it does not lead, when a connection
 * breaks, and when an answer is late.
 *
 * <h2>What happens to a write whose answer is lost?</h2>
 *
 * It is sent again, to the same leader or the next, with the same session and number. The
 * cluster keeps the result of each number, so the write is applied once, and the caller
 * gets the first result. If no answer comes in time, the caller gets an
 * {@link io.submarine.cluster.OutcomeUnknownException}, and may ask again with the
 * {@link io.submarine.cluster.RequestId} in it. {@code WriteDispatcher} sends writes,
 * {@code WriteQueue} keeps their order, {@code Window} their numbers, and
 * {@code SessionKeeper} the session. {@link io.submarine.cluster.internal.protocol}
 * explains the whole protocol.
 *
 * <h2>What if the data of the cluster is replaced?</h2>
 *
 * Each request names the data set that {@code DataSetChoice} has chosen, and servers with
 * other data refuse it. When the choice changes, the client forgets terms and revisions.
 * The new data knows none of its leases, nor its session. So a write that was sent and
 * not answered ends as unknown, and all others are sent in a new session.
 *
 * <h2>The other parts</h2>
 * <ul>
 * <li>{@code RoutedClusterClient} starts and stops. {@code RunningClient} holds the parts
 * from a start to the next stop.</li>
 * <li>{@code Reads} sends a query to one server after the other. {@code KeepAlives}
 * renews leases and carries heartbeats. {@code Streams} continues feeds and scans on
 * another server.</li>
 * <li>A {@code Call} is a request in flight, of any kind. {@code ClientThread} ends it
 * when its time is up.</li>
 * <li>The package {@code retry} holds the queue of writes that no caller waits for.</li>
 * </ul>
 *
 * <h2>Threads</h2>
 *
 * Answers arrive on the engine's threads, where nothing may block and no user code runs.
 * A caller that waits blocks its own thread only. Functions that users chain to a future
 * run on {@code callbacks()}, where a task that blocks delays no other. Watches, of which
 * there may be thousands, take turns on {@code watchers()}.
 */
@NullMarked
package io.submarine.cluster.internal.client;

import org.jspecify.annotations.NullMarked;
