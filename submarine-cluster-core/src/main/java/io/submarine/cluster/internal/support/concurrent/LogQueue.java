package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Writes log messages in order on a dedicated thread, because the application's appenders
 * can block indefinitely. Messages that do not fit into the queue are dropped, counted,
 * and reported when the log accepts messages again.
 * <p>
 * A caller waits briefly for its message. With a working log, the message therefore
 * appears in order with the application's messages, and survives a crash that follows it.
 * All callers share one budget for waiting, so that the delays of a slow appender do not
 * add up. This class is thread-safe.
 */
public final class LogQueue {

	/**
	 * The system property with which the project's build bypasses the queue, so that
	 * assertions about log output do not depend on thread scheduling.
	 */
	public static final String BYPASS = "io.submarine.cluster.internal.bypass-log-queue";

	/** The queue of all clients and servers in the JVM. */
	public static final LogQueue SHARED = new LogQueue(LoggerFactory.getLogger(LogQueue.class));

	static final int CAPACITY = 4096;

	/** The part of the capacity that only warnings and errors may use. */
	static final int RESERVED = 1024;

	private static final long BUDGET_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

	private static final long BUDGET_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long IDLE_MILLIS = 1000;

	private final Logger reports;

	@GuardedBy("this")
	private final Queue<LogMessage> waiting = new ArrayDeque<>();

	@GuardedBy("this")
	private @Nullable Thread writer;

	/** The number of open loops. The thread cannot exit while there are any. */
	@GuardedBy("this")
	private int loops;

	@GuardedBy("this")
	private long added;

	@GuardedBy("this")
	private long finished;

	@GuardedBy("this")
	private long dropped;

	@GuardedBy("this")
	private long reported;

	@GuardedBy("this")
	private long budget = BUDGET_NANOS;

	@GuardedBy("this")
	private long budgetSince = Clock.SYSTEM.nanoTime();

	LogQueue(Logger reports) {
		this.reports = reports;
	}

	public static boolean isBypassed() {
		return Boolean.getBoolean(BYPASS);
	}

	public void add(LogMessage message) {
		if (isBypassed()) {
			message.write();
		}
		else {
			enqueue(message);
		}
	}

	private synchronized void enqueue(LogMessage message) {
		start();
		boolean important = message.level() == Level.ERROR || message.level() == Level.WARN;
		if (this.waiting.size() >= (important ? CAPACITY : CAPACITY - RESERVED)) {
			this.dropped++;
			return;
		}
		long now = Clock.SYSTEM.nanoTime();
		if (this.finished == this.added && now - this.budgetSince >= BUDGET_PERIOD_NANOS) {
			this.budget = BUDGET_NANOS;
			this.budgetSince = now;
		}
		this.waiting.add(message);
		this.added++;
		notifyAll();
		awaitWritten(this.budget);
		this.budget -= Clock.SYSTEM.nanoTime() - now;
	}

	/**
	 * Waits until the messages that were added so far have been written, the timeout has
	 * elapsed, or the calling thread is interrupted.
	 */
	public synchronized void flush(Duration limit) {
		if (this.finished < this.added) {
			start();
			awaitWritten(limit.toNanos());
		}
	}

	/** Returns the total number of messages that could not be written. */
	public synchronized long dropped() {
		return this.dropped;
	}

	public synchronized boolean isWriterThread() {
		return Thread.currentThread() == this.writer;
	}

	private synchronized void awaitWritten(long nanos) {
		long last = this.added;
		long deadline = Clock.SYSTEM.nanoTime() + nanos;
		try {
			for (long left = nanos; left > 0 && this.finished < last; left = deadline - Clock.SYSTEM.nanoTime()) {
				TimeUnit.NANOSECONDS.timedWait(this, left);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * Starts the thread unless it is running. A {@link Pool} is not suitable, because
	 * pools log their own failures.
	 */
	synchronized void start() {
		if (this.writer == null && !isBypassed()) {
			try {
				Thread thread = new Thread(null, this::run, "submarine-cluster-log", 0, false);
				thread.setContextClassLoader(LogQueue.class.getClassLoader());
				thread.setDaemon(true);
				thread.start();
				this.writer = thread;
			}
			catch (OutOfMemoryError ex) {
				// The messages stay queued, and the next message or flush retries.
			}
		}
	}

	synchronized void loopOpened() {
		this.loops++;
		start();
	}

	synchronized void loopClosed() {
		this.loops--;
		notifyAll();
	}

	private void run() {
		while (isNeeded()) {
			try {
				LogMessage message = poll();
				if (message != null) {
					write(message);
				}
			}
			catch (Throwable ex) {
				// The log itself has failed, so only the counter can report the failure.
			}
		}
	}

	/**
	 * Keeps the thread for as long as a client or server runs. Otherwise, the library
	 * could not log that the JVM is unable to start threads.
	 */
	private synchronized boolean isNeeded() {
		if (this.waiting.isEmpty() && !ThreadLoop.TIMER.hasTasks()) {
			this.writer = null;
		}
		return this.writer != null;
	}

	// The caller provides the loop.
	@SuppressWarnings("WaitNotInLoop")
	private synchronized @Nullable LogMessage poll() throws InterruptedException {
		if (this.waiting.isEmpty()) {
			wait((this.loops > 0) ? 0 : IDLE_MILLIS);
		}
		return this.waiting.poll();
	}

	private void write(LogMessage message) {
		boolean written = false;
		try {
			message.writeAsCaller();
			written = true;
			reportDropped();
		}
		finally {
			synchronized (this) {
				this.dropped += written ? 0 : 1;
				this.finished++;
				notifyAll();
			}
		}
	}

	private void reportDropped() {
		long count;
		synchronized (this) {
			// The queue of a log that is permanently too slow never becomes empty.
			boolean due = this.waiting.isEmpty() || (this.finished + 1) % CAPACITY == 0;
			count = due ? this.dropped - this.reported : 0;
			this.reported += count;
		}
		if (count > 0) {
			this.reports.warn("Dropped {} log messages of the cluster because a log appender was blocked, too slow or "
					+ "failing. At most {} messages can wait for the appenders. Check the destination of the log, "
					+ "such as the collector that reads the standard output.", count, CAPACITY);
		}
	}

}
