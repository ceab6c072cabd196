package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Executes runs that take less time than the start of a platform thread, each on a new
 * virtual thread. Virtual threads are not preempted, so only one exists at a time, and a
 * run that turns out to be long cannot occupy all carrier threads. The runs behind it get
 * platform threads. Thread-safe.
 */
public final class BriefRuns {

	/** About the time that it takes to start and end a platform thread. */
	private static final long BRIEF_NANOS = Duration.ofMillis(1).toNanos() / 5;

	/** How long one run may hold up the others. */
	static final Duration PATIENCE = Duration.ofMillis(5);

	/** A handler's credit grows by one with each brief run, up to twice this number. */
	static final int NEEDED_CREDIT = 100;

	private static final int COST_OF_A_LONG_RUN = 5;

	private final ThreadFactory platform;

	private final ThreadFactory virtual;

	private final LongSupplier nanos;

	private final ScheduledThreadPoolExecutor timer;

	@GuardedBy("this")
	private final Queue<Runnable> waiting = new ArrayDeque<>();

	/** When the virtual thread was started, or null if there is none. */
	@GuardedBy("this")
	private @Nullable Long busySince;

	@GuardedBy("this")
	private boolean watched;

	public BriefRuns(ThreadFactory platform, ThreadFactory virtual) {
		this(platform, virtual, System::nanoTime);
	}

	BriefRuns(ThreadFactory platform, ThreadFactory virtual, LongSupplier nanos) {
		this.platform = platform;
		this.virtual = virtual;
		this.nanos = nanos;
		this.timer = new ScheduledThreadPoolExecutor(1, platform);
		this.timer.setKeepAliveTime(100, TimeUnit.MILLISECONDS);
		this.timer.allowCoreThreadTimeOut(true);
	}

	/**
	 * Returns an executor for the runs of one handler, which uses platform threads unless
	 * most of its recent runs were brief.
	 */
	public Executor newExecutor() {
		AtomicInteger credit = new AtomicInteger();
		return (run) -> {
			Runnable timed = () -> {
				long begin = this.nanos.getAsLong();
				run.run();
				int gain = (this.nanos.getAsLong() - begin < BRIEF_NANOS) ? 1 : -COST_OF_A_LONG_RUN;
				credit.updateAndGet((before) -> Math.clamp((long) before + gain, 0, 2 * NEEDED_CREDIT));
			};
			if (credit.get() < NEEDED_CREDIT || !offer(timed)) {
				this.platform.newThread(timed).start();
			}
		};
	}

	private synchronized boolean offer(Runnable run) {
		if (isHeldUp()) {
			return false;
		}
		watch();
		this.waiting.add(run);
		if (this.busySince == null) {
			startNext();
		}
		return true;
	}

	private synchronized boolean isHeldUp() {
		return this.busySince != null && this.nanos.getAsLong() - this.busySince >= PATIENCE.toNanos();
	}

	/** A run stays in the queue until its thread has found a carrier. */
	private synchronized void startNext() {
		this.busySince = null;
		if (!this.waiting.isEmpty()) {
			this.virtual.newThread(this::runNext).start();
			this.busySince = this.nanos.getAsLong();
		}
	}

	private void runNext() {
		Runnable run;
		synchronized (this) {
			run = this.waiting.poll();
		}
		try {
			if (run != null) {
				run.run();
			}
		}
		finally {
			startNext();
		}
	}

	private synchronized void watch() {
		if (!this.watched) {
			var _ = this.timer.schedule(this::release, PATIENCE.toNanos(), TimeUnit.NANOSECONDS);
			this.watched = true;
		}
	}

	/** Gives platform threads to the runs that are held up. */
	private void release() {
		List<Runnable> released = new ArrayList<>();
		synchronized (this) {
			this.watched = false;
			if (isHeldUp()) {
				released.addAll(this.waiting);
				this.waiting.clear();
			}
			else if (!this.waiting.isEmpty()) {
				watch();
			}
		}
		released.forEach((run) -> this.platform.newThread(run).start());
	}

}
