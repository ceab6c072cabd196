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
import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * An election timer that behaves as described in the Raft paper (Ongaro and Ousterhout,
 * section 5.2): the election timeout is measured from the last message received from the
 * leader.
 * <p>
 * JRaft's built-in timer only checks at the end of fixed periods whether the election
 * timeout has elapsed, so it detects a failed leader up to one period later. In addition,
 * that timer cannot be extended while it is running, which is needed when the process
 * turns out to be short of CPU time.
 */
final class ElectionTimer implements Timer {

	/**
	 * Extra delay that is added to each election timeout. JRaft compares times in whole
	 * milliseconds, and ignores a timeout task that runs slightly too early.
	 */
	private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

	private final Timer timer;

	private final LongSupplier startNanos;

	private final LongSupplier extensionNanos;

	private final LongSupplier nanoTime;

	private volatile @Nullable ElectionTimeout last;

	@GuardedBy("this")
	private boolean stopped;

	/**
	 * Creates an election timer that delegates to the given timer.
	 * @param timer the timer that runs the tasks
	 * @param startNanos supplies the time from which the election timeout is measured
	 * @param extensionNanos supplies the time that is currently added to the timeout
	 * @param nanoTime a monotonic clock such as {@link System#nanoTime}
	 */
	ElectionTimer(Timer timer, LongSupplier startNanos, LongSupplier extensionNanos, LongSupplier nanoTime) {
		this.timer = timer;
		this.startNanos = startNanos;
		this.extensionNanos = extensionNanos;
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
	 * Forces the election timeout to expire after the given delay, unless a message from
	 * a leader resets the timeout in the meantime. Does nothing after {@link #stop},
	 * because other threads can detect a failed leader while the node shuts down.
	 */
	synchronized void expireAfter(long nanos) {
		if (this.stopped) {
			return;
		}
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
		synchronized (this) {
			this.stopped = true;
		}
		return this.timer.stop();
	}

	/**
	 * A single election timeout, which reschedules itself for as long as messages from
	 * the leader keep arriving.
	 */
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
			long left = this.nanos + MARGIN_NANOS + ElectionTimer.this.extensionNanos.getAsLong() - passed;
			if (left > 0) {
				// Check again after one timeout at the latest, because the extension may
				// have shrunk by then.
				schedule(Math.min(left, this.nanos + MARGIN_NANOS));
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
	 * Creates the timers for all JRaft nodes in this JVM. JRaft discovers this factory
	 * through a service provider file.
	 */
	@SPI(priority = 1)
	public static final class Factory extends DefaultRaftTimerFactory {

		/**
		 * The node that is starting on the current thread. This is needed because JRaft
		 * does not tell the factory which node a timer is for.
		 */
		private static final ScopedValue<JRaftNode> STARTING = ScopedValue.newInstance();

		/**
		 * Runs the startup of the given node. JRaft requests the election timer on the
		 * same thread during startup, which lets this factory associate the timer with
		 * the node.
		 */
		static boolean start(JRaftNode node, BooleanSupplier start) {
			return ScopedValue.where(STARTING, node).call(start::getAsBoolean);
		}

		@Override
		public Timer getElectionTimer(boolean shared, String name) {
			Timer timer = super.getElectionTimer(shared, name);
			return STARTING.isBound() ? STARTING.get().electionTimer(timer) : timer;
		}

		@Override
		public Timer getVoteTimer(boolean shared, String name) {
			Timer timer = super.getVoteTimer(shared, name);
			return STARTING.isBound() ? STARTING.get().voteTimer(timer) : timer;
		}

		/**
		 * Returns a dedicated single-threaded step-down timer for this library's nodes.
		 * JRaft's shared timer uses one thread per CPU core and wakes up two threads for
		 * each task.
		 */
		@Override
		public Timer getStepDownTimer(boolean shared, String name) {
			return STARTING.isBound() ? STARTING.get().stepDownTimer(new DefaultTimer(1, "JRaft-StepDownTimer"))
					: super.getStepDownTimer(shared, name);
		}

		/**
		 * Creates a timer that sleeps until a task is due. JRaft's default per-node timer
		 * wakes up every millisecond, even when idle.
		 */
		@Override
		public Timer createTimer(String name) {
			return new DefaultTimer(1, name);
		}

	}

}
