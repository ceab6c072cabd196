package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.transport.TransportSettings;

/**
 * The settings and the thread-safe state that all runtimes of a server share.
 *
 * @param freeSpace returns the free bytes at a path
 * @param listeners the listeners for changes of the status
 * @param avoidsLeadership whether the server should avoid being the Raft leader. The
 * setting survives restarts, but is reset when the server is shut down
 * @param viewWithoutRuntime the view to report while the server is stopped or starting
 */
record ServerContext(ServerSettings settings, TransportSettings transport, ToLongFunction<Path> freeSpace,
		List<BiConsumer<ClusterView, ClusterView>> listeners, Instrumentation instrumentation, AtomicLong restarts,
		AtomicLong dataLossReports, AtomicBoolean avoidsLeadership, AtomicReference<ClusterView> viewWithoutRuntime) {

	ServerContext(ServerSettings settings, TransportSettings transport, ToLongFunction<Path> freeSpace) {
		this(settings, transport, freeSpace, new CopyOnWriteArrayList<>(), new Instrumentation(), new AtomicLong(),
				new AtomicLong(), new AtomicBoolean(), new AtomicReference<>());
		stoppedIn(0, false);
	}

	/** Returns the words that identify the server at the start of a log message. */
	String description() {
		return "The server of cluster '%s' at %s".formatted(this.settings.displayName(), this.settings.self());
	}

	/**
	 * Records the Raft term that the server reports while it is stopped or restarting.
	 */
	void stoppedIn(long term, boolean restarts) {
		this.viewWithoutRuntime.set(view(restarts ? ClusterStatus.STARTING : ClusterStatus.STOPPED, term, restarts));
	}

	/** Creates the view of a server that has no runtime. */
	ClusterView view(ClusterStatus status, long term, boolean restarts) {
		return new ClusterView(this.settings.cluster(), this.settings.self().toString(), RaftRole.FOLLOWER, status,
				null, term, 0, 0, this.settings.peers(), Duration.ZERO, restarts ? StatusTracker.RESTARTING : null);
	}

}
