package io.submarine.cluster.internal.server.raft;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.DefaultTimer;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import org.jspecify.annotations.Nullable;

/**
 * A node's election timer as in the Raft paper (Ongaro and Ousterhout, section 5.2): the
 * election timeout counts from the last message of the leader. JRaft's own timer checks
 * only at the end of fixed rounds whether the leader was silent for long enough, and so
 * notices a lost leader up to one round later.
 */
final class ElectionTimer implements Timer {

	/**
	 * JRaft compares whole milliseconds, and a task that runs too early has no effect.
	 */
	private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

	private final Timer timer;

	private final LongSupplier startNanos;

	private final LongSupplier nanoTime;

	private volatile @Nullable ElectionTimeout last;

	/**
	 * Wraps a timer, which still runs the tasks.
	 * @param timer runs the tasks
	 * @param startNanos from when the election timeout counts
	 * @param nanoTime a clock like {@link System#nanoTime}
	 */
	ElectionTimer(Timer timer, LongSupplier startNanos, LongSupplier nanoTime) {
		this.timer = timer;
		this.startNanos = startNanos;
		this.nanoTime = nanoTime;
	}

	@Override
	public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
		ElectionTimeout timeout = new ElectionTimeout(task, unit.toNanos(delay));
		this.last = timeout;
		timeout.schedule(unit.toNanos(delay));
		return timeout;
	}

	/**
	 * Ends the timeout that runs after this time, unless a leader sends a message until
	 * then.
	 */
	void expireAfter(long nanos) {
		long start = this.startNanos.getAsLong();
		this.timer.newTimeout((timeout) -> {
			ElectionTimeout present = this.last;
			if (present != null && this.startNanos.getAsLong() == start) {
				present.expire();
			}
		}, nanos, TimeUnit.NANOSECONDS);
	}

	@Override
	public Set<Timeout> stop() {
		return this.timer.stop();
	}

	/** Is scheduled again as long as the leader sends messages. */
	private final class ElectionTimeout implements Timeout, TimerTask {

		private final TimerTask task;

		private final long nanos;

		private @Nullable Timeout scheduled;

		private boolean cancelled;

		private boolean expired;

		private ElectionTimeout(TimerTask task, long nanos) {
			this.task = task;
			this.nanos = nanos;
		}

		private synchronized void schedule(long left) {
			if (!this.cancelled) {
				this.scheduled = ElectionTimer.this.timer.newTimeout(this, left, TimeUnit.NANOSECONDS);
			}
		}

		@Override
		public void run(Timeout timeout) throws Exception {
			long passed = ElectionTimer.this.nanoTime.getAsLong() - ElectionTimer.this.startNanos.getAsLong();
			long left = this.nanos + MARGIN_NANOS - passed;
			if (left > 0) {
				schedule(left);
			}
			else {
				expire();
			}
		}

		private void expire() throws Exception {
			synchronized (this) {
				if (this.cancelled || this.expired) {
					return;
				}
				this.expired = true;
			}
			this.task.run(this);
		}

		@Override
		public Timer timer() {
			return ElectionTimer.this;
		}

		@Override
		public TimerTask task() {
			return this.task;
		}

		@Override
		public synchronized boolean isExpired() {
			return this.expired;
		}

		@Override
		public synchronized boolean isCancelled() {
			return this.cancelled;
		}

		@Override
		public synchronized boolean cancel() {
			if (this.expired || this.cancelled) {
				return false;
			}
			this.cancelled = true;
			if (this.scheduled != null) {
				this.scheduled.cancel();
			}
			return true;
		}

	}

	/**
	 * Makes the timers of all nodes in the process. JRaft finds it by its service file.
	 */
	@SPI(priority = 1)
	public static final class Factory extends DefaultRaftTimerFactory {

		/** JRaft does not say for which node it needs a timer. */
		private static final ThreadLocal<JRaftNode> STARTING = new ThreadLocal<>();

		/** Starts a node, which gets its election timer during that, on this thread. */
		static boolean start(JRaftNode node, BooleanSupplier start) {
			STARTING.set(node);
			try {
				return start.getAsBoolean();
			}
			finally {
				STARTING.remove();
			}
		}

		@Override
		public Timer getElectionTimer(boolean shared, String name) {
			Timer timer = super.getElectionTimer(shared, name);
			JRaftNode node = STARTING.get();
			return (node != null) ? node.electionTimer(timer) : timer;
		}

		/**
		 * JRaft's shared timer has a thread for each core, and wakes two for each task.
		 */
		@Override
		public Timer getStepDownTimer(boolean shared, String name) {
			return (STARTING.get() != null) ? new DefaultTimer(1, "JRaft-StepDownTimer")
					: super.getStepDownTimer(shared, name);
		}

		/** JRaft's own timer for one node wakes up each millisecond. */
		@Override
		public Timer createTimer(String name) {
			return new DefaultTimer(1, name);
		}

	}

}
