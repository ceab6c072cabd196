/**
 * The life cycle of this process in a cluster: what happens at a start, a drain and a
 * stop. Start at {@link io.submarine.cluster.internal.node.ClusterNode}, which is the
 * bean of the type {@code Cluster}. It creates the parts: the server if this process is
 * one, the client, the registration, the directory of members, locks, jobs, events and
 * data.
 * <p>
 * <b>A start</b>
 * <ol>
 * <li>The parts are created. They do not run yet, unless a bean uses the cluster while it
 * is created: that call starts the server and the client.</li>
 * <li>{@code start}, before the components of the application: the server starts, then
 * the client. {@code QuorumWait} waits for a leader if {@code await-quorum} is set, and
 * for a while in any instance under a DNS name. Watches that beans have asked for get ten
 * seconds to open. Then the directory begins to read the members.</li>
 * <li>The listeners of cluster events start ({@code internal.event}), then the web
 * server.</li>
 * <li>{@code join}: the process registers as a member, as soon as its listeners have
 * their positions and its server has started in its cluster. It becomes a candidate in
 * its elections.</li>
 * <li>{@code applicationReady}, after the runners: an instance is fit for a vote.</li>
 * </ol>
 * <p>
 * <b>A stop</b>
 * <ol>
 * <li>{@code leave}, before the web server stops: the process resigns from its elections
 * and ends its registration, so that other members send no more requests. Spring waits
 * for the listeners of these elections, and for the jobs that still run. An instance
 * tells the leader that it is leaving, and goes on voting until it is replaced.</li>
 * <li>The web server stops, then the listeners of cluster events.</li>
 * <li>{@code prepareToClose}: calls that wait for a lock fail, and changes of members are
 * no longer published. Reads and writes still work, while Spring destroys the beans.</li>
 * <li>After all beans, the parts are closed, the newest first: locks, the directory of
 * members, the client, which closes its session through the server, its connections, and
 * the server. That of an instance first waits until the leader has released it.</li>
 * </ol>
 * If the application context is stopped but not closed, {@code stop} takes the place of
 * the last two steps: it stops the directory, the locks, the client and the server, which
 * can start again.
 * <p>
 * <b>A drain</b> leaves the process running. Its server avoids leadership, it resigns
 * from its elections, ends its registration, waits for its jobs, and hands Raft's
 * leadership over. {@code undrain} reverses that.
 * <p>
 * Each step runs on the thread of its caller, and may block. A failed start throws, and
 * the parts are closed all the same. {@code ServerProcessViews} makes one sequence of the
 * views of server and client. {@code OwnNameCheck} notices, on a loop of its own, that a
 * client should have been a server.
 */
@NullMarked
package io.submarine.cluster.internal.node;

import org.jspecify.annotations.NullMarked;
