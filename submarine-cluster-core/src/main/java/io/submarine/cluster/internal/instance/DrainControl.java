package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.slf4j.Logger;

import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.member.ClusterRegistration;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.task.TaskEngine;

/**
 * Lets this instance be a member while its application is running, and take part in
 * elections, jobs and tasks unless it is drained. A drained instance stays a member,
 * because it can still hold locks and finish its runs. This class is thread-safe.
 */
final class DrainControl {

	private static final Logger log = Loggers.get(DrainControl.class);

	private final String cluster;

	private final InstanceMode mode;

	private final ClusterRegistration registration;

	private final TicketLocks locks;

	private final TaskEngine engine;

	/**
	 * Separate from this object's monitor, so that a shutdown does not wait for a drain.
	 */
	private final Object workLock = new Object();

	/** Whether the application has started and is not shutting down. */
	@GuardedBy("workLock")
	private boolean joined;

	DrainControl(String cluster, InstanceMode mode, ClusterRegistration registration, TicketLocks locks,
			TaskEngine engine) {
		this.cluster = cluster;
		this.mode = mode;
		this.registration = registration;
		this.locks = locks;
		this.engine = engine;
	}

	boolean isDrained() {
		return this.registration.isDraining();
	}

	synchronized void join() {
		synchronized (this.workLock) {
			this.joined = true;
			this.registration.start();
			if (!isDrained()) {
				takeWork();
			}
		}
	}

	private void takeWork() {
		this.locks.joinElections();
		this.engine.start();
	}

	CompletableFuture<?> leave() {
		CompletableFuture<?> resigned;
		synchronized (this.workLock) {
			this.joined = false;
			resigned = CompletableFuture.allOf(this.locks.resign(), this.engine.stop(true));
		}
		this.registration.stop();
		this.registration.setDraining(false);
		return resigned;
	}

	synchronized void drain(Duration timeout) {
		if (isDrained()) {
			return;
		}
		MonitoredServer server = this.mode.server();
		if (server != null) {
			server.avoidLeadership(true);
		}
		Future<?> resigned = CompletableFuture.allOf(this.locks.resign(), this.engine.stop(false),
				this.engine.runsEnded());
		this.registration.setDraining(true);
		Callbacks.await(resigned, timeout,
				(ex) -> log.info(
						"Jobs of cluster '{}' are still running on this instance while it is being drained. "
								+ "Other instances will take over these jobs when the current runs have finished.",
						this.cluster));
		log.info("This instance is now drained in cluster '{}'. It is listed as a draining member, "
				+ "starts no jobs or tasks, and does not take part in leader elections.", this.cluster);
		ClusterServer raft = this.mode.raftServer();
		if (raft != null && raft.view().role() == RaftRole.LEADER) {
			handOver(raft, timeout);
		}
	}

	private void handOver(ClusterServer leader, Duration timeout) {
		if (leader.reachableServers().size() < 2) {
			log.info("This instance is drained but remains the Raft leader of cluster '{}', because no other "
					+ "server is responding", this.cluster);
			return;
		}
		try {
			leader.transferLeadership(timeout).join();
		}
		catch (CompletionException ex) {
			log.info("This instance is drained but remains the Raft leader of cluster '{}' until another "
					+ "server can take over. Cause: {}", this.cluster, ex.getMessage());
		}
	}

	synchronized void undrain() {
		if (!isDrained()) {
			return;
		}
		MonitoredServer server = this.mode.server();
		if (server != null && server.isRunning()) {
			server.avoidLeadership(false);
		}
		this.registration.setDraining(false);
		synchronized (this.workLock) {
			if (this.joined) {
				takeWork();
			}
		}
		log.info("This instance is no longer drained and is back in service in cluster '{}'", this.cluster);
	}

}
