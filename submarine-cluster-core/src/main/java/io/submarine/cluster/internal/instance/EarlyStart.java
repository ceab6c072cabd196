package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.function.BooleanSupplier;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.StartupWait;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets an application start and become ready ahead of a takeover. If no server is left,
 * there is no rollout to protect, and waiting would only prolong the outage of everything
 * that does not need the cluster.
 * <p>
 * Until the cluster is available, startup code waits for it and all other calls fail
 * immediately. Before the application is ready, every thread that is not handling an HTTP
 * request is assumed to run startup code. Afterward, that applies only to the thread that
 * started the application, because it still calls the listeners of the ready event.
 * <p>
 * This class is thread-safe.
 */
final class EarlyStart implements StartupWait {

	private static final Logger logger = Loggers.get(EarlyStart.class);

	/**
	 * How long blocking calls wait for the listeners and watches once the cluster is
	 * available. The wait needs a limit, because a watch may make such a call itself.
	 */
	static final Duration OPENING_LIMIT = Duration.ofSeconds(3);

	private final ClusterClient client;

	private final StartupTimeout timeout;

	private final BooleanSupplier serversGone;

	private final BooleanSupplier listening;

	private final Clock clock;

	private final StartupTimeout.Pause pause;

	// The next three fields are written while holding the monitor.

	private volatile Phase phase = Phase.OFF;

	private volatile long availableNanos;

	/**
	 * The thread that has reported the application as ready during the wait, if any.
	 */
	private volatile @Nullable Thread startupThread;

	/**
	 * Creates an object that has no effect until {@link #begin} succeeds.
	 * @param serversGone tests whether the cluster is waiting for a takeover without any
	 * server
	 * @param listening tests whether the listeners and watches of the application have
	 * their positions in the change feed
	 */
	EarlyStart(ClusterClient client, StartupTimeout timeout, BooleanSupplier serversGone, BooleanSupplier listening,
			Clock clock, StartupTimeout.Pause pause) {
		this.client = client;
		this.timeout = timeout;
		this.serversGone = serversGone;
		this.listening = listening;
		this.clock = clock;
		this.pause = pause;
	}

	/**
	 * Returns whether the application may proceed without its cluster at this moment. If
	 * so, calls are treated as described above until the cluster is available.
	 */
	boolean begin() {
		if (!this.serversGone.getAsBoolean() || StartupTimeout.isUsable(this.client.view(), false)) {
			return false;
		}
		synchronized (this) {
			if (this.phase == Phase.WAITING) {
				return true;
			}
			this.phase = Phase.WAITING;
		}
		logger.info("The application does not wait for cluster '{}', because none of its previous servers is running. "
				+ "Until an instance has taken over, jobs do not run, and requests that need the cluster receive "
				+ "status 503.", this.client.displayName());
		return true;
	}

	/**
	 * Ends the startup timeout, or leaves it to the calling thread until the cluster is
	 * available.
	 */
	synchronized void applicationReady() {
		if (this.phase == Phase.WAITING) {
			this.startupThread = Thread.currentThread();
		}
		else {
			this.timeout.end();
		}
	}

	/**
	 * Checks whether the wait is over. Must be called whenever the status changes, so
	 * that a later outage is not mistaken for the same wait.
	 */
	void update() {
		if (this.phase == Phase.WAITING && StartupTimeout.isUsable(this.client.view(), false)) {
			advance(Phase.WAITING, Phase.OPENING);
		}
		if (this.phase == Phase.OPENING && (this.clock.nanoTime() - this.availableNanos >= OPENING_LIMIT.toNanos()
				|| this.listening.getAsBoolean())) {
			advance(Phase.OPENING, Phase.OFF);
		}
	}

	private synchronized void advance(Phase from, Phase to) {
		if (this.phase == from) {
			this.availableNanos = this.clock.nanoTime();
			this.phase = to;
			if (this.startupThread != null) {
				this.timeout.end();
				this.startupThread = null;
			}
		}
	}

	/**
	 * Returns the wait for a call on the current thread.
	 */
	StartupWait forCaller() {
		if (this.phase == Phase.OFF) {
			return this.timeout;
		}
		update();
		// The phase is read last, because the end of the wait also ends the timeout.
		return (!runsStartupCode() && this.phase == Phase.WAITING) ? new Rejected(this.client.view()) : this;
	}

	private boolean runsStartupCode() {
		Thread thread = this.startupThread;
		return !this.timeout.isOver() && !CallingThread.handlesRequest()
				&& (thread == null || thread.equals(Thread.currentThread()));
	}

	/**
	 * Also waits for the listeners and watches, which an ordinary startup opens before
	 * the first request. They would otherwise miss the first changes and events.
	 */
	@Override
	public void await(boolean localRead) {
		this.timeout.await(localRead);
		do {
			update();
		}
		while (this.phase == Phase.OPENING && this.pause.beforeNextCheck());
	}

	@Override
	public Duration remaining() {
		return this.timeout.remaining();
	}

	private enum Phase {

		/**
		 * The application is not running ahead of its cluster.
		 */
		OFF,

		/**
		 * The cluster has not become available yet.
		 */
		WAITING,

		/**
		 * The cluster is available, and the listeners and watches are opening.
		 */
		OPENING

	}

	private record Rejected(ClusterView view) implements StartupWait {

		@Override
		public String rejection() {
			return "this instance started while the cluster was waiting for a takeover, and has not joined it yet"
					+ ((this.view.detail() != null) ? ": " + this.view.detail() : "");
		}

	}

}
