/**
 * Manages the lifecycle of this instance in a cluster: startup, draining and shutdown.
 * Start reading at {@link io.submarine.cluster.internal.instance.ClusterInstance}, which
 * implements the {@code Cluster} bean. It creates the components: the server (if this
 * instance is a server), the client, the member registration, the member directory,
 * locks, jobs, and the templates for events and the key-value store. The steps that
 * differ between a server list and database mode are in {@code InstanceMode}.
 * {@code InstanceStartup} has the waits of the startup and the readiness, and
 * {@code DrainControl} has joining, leaving and draining.
 * <p>
 * <b>Startup</b>
 * <ol>
 * <li>The components are created before the application's own beans, and
 * {@code startInBackground} starts the server and the client on a separate thread, except
 * in database mode. Until {@code applicationReady}, {@code StartupTimeout} lets the
 * application's calls wait for the cluster.</li>
 * <li>{@code start} is called before the application's own lifecycle beans start. It
 * starts the server and then the client, unless they are running. {@code QuorumWait}
 * waits for a Raft leader if {@code submarine.cluster.await-quorum} is set. Watches that
 * beans have already requested are given ten seconds to open. The member directory then
 * starts to read the members.</li>
 * <li>The cluster event listeners start (see {@code internal.event}), followed by the web
 * server.</li>
 * <li>{@code join} makes the instance a candidate in its leader elections and registers
 * it as a member. The registration waits until the event listeners have their starting
 * positions and the local server has been accepted by its cluster.</li>
 * <li>{@code applicationReady} is called after the application runners. The instance
 * reports readiness as soon as {@code isReady} allows it.</li>
 * </ol>
 * <p>
 * <b>Shutdown</b>
 * <ol>
 * <li>{@code leave} is called before the web server stops. The instance resigns from its
 * leader elections and marks its member record as draining, so that other members stop
 * sending requests to it. Spring waits for the listeners of those elections and for any
 * running jobs.</li>
 * <li>The web server stops, followed by the cluster event listeners.</li>
 * <li>{@code prepareToClose} fails all calls that are waiting for a lock and stops
 * publishing member events. Reads and writes keep working while Spring destroys the
 * beans.</li>
 * <li>After all beans have been destroyed, the components are closed in reverse order of
 * creation: the locks, the member directory, the client (which needs the server to close
 * its session), the client's connections, and the server.</li>
 * </ol>
 * If the application context is stopped but not closed, {@code stop} replaces the last
 * two steps. It stops the member directory, the locks, the client and the server, all of
 * which can be started again.
 * <p>
 * <b>Draining</b> takes the instance out of service while its process keeps running. The
 * server avoids becoming the Raft leader. The instance resigns from its leader elections,
 * ends its registration, waits for its running jobs, and transfers Raft leadership if it
 * is the leader. {@code undrain} puts the instance back into service.
 * <p>
 * <b>Threading and failures:</b> each step except {@code startInBackground} runs on the
 * calling thread and may block. If startup fails, an exception is thrown, and the
 * components that were already created are still closed.
 * <p>
 * {@code ServerProcessViews} merges the view changes of the server and the client into
 * one sequence. {@code OwnNameCheck} runs on a dedicated loop and detects that an
 * instance that started as a client should have been a server.
 */
@NullMarked
package io.submarine.cluster.internal.instance;

import org.jspecify.annotations.NullMarked;
