package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;

/**
 * The client thread: a single-threaded event loop that runs retries, timeouts and server
 * discovery for one cluster client. State that is accessed only from this thread needs no
 * locking. A call is processed on this thread only after something has failed.
 * <p>
 * Timeouts are enforced by a sweep that checks all pending calls every 10 ms and is
 * suspended while no calls are pending. Each call therefore costs only one insertion into
 * a set and one removal, instead of a timer of its own.
 */
final class ClientThread {

	private static final long SWEEP_INTERVAL = Duration.ofMillis(10).toNanos();

	final Loop loop;

	/**
	 * Extends the timeouts that decide whether a server has failed. It grows when sweeps
	 * run late.
	 */
	final TimeoutExtension extension;

	private final Set<Call<?>> calls = ConcurrentHashMap.newKeySet();

	private final AtomicBoolean sweepPlanned = new AtomicBoolean();

	private volatile boolean callsStopped;

	ClientThread(Loop loop) {
		this.loop = loop;
		this.extension = new TimeoutExtension(loop.clock());
	}

	long nanoTime() {
		return this.loop.clock().nanoTime();
	}

	/**
	 * Runs a task on the client thread as soon as possible. After {@link #close}, tasks
	 * are discarded.
	 */
	void execute(Runnable task) {
		schedule(task, 0);
	}

	void schedule(Runnable task, long delayNanos) {
		this.loop.schedule(task, delayNanos);
	}

	void add(Call<?> call) {
		this.calls.add(call);
		if (this.callsStopped) {
			call.stopped();
		}
		else if (call.result.isDone()) {
			this.calls.remove(call);
		}
		else {
			sweepLater();
		}
	}

	void remove(Call<?> call) {
		this.calls.remove(call);
	}

	/**
	 * Fails all pending calls because the client is stopping. Calls that are added later
	 * fail immediately.
	 */
	void stopCalls() {
		this.callsStopped = true;
		this.calls.forEach(Call::stopped);
	}

	private void sweepLater() {
		if (!this.sweepPlanned.get()) {
			this.extension.timerScheduled(SWEEP_INTERVAL);
			this.loop.scheduleOnce(this.sweepPlanned, this::sweep, SWEEP_INTERVAL);
		}
	}

	private void sweep() {
		try {
			this.extension.timerRan();
			long now = nanoTime();
			for (Call<?> call : this.calls) {
				if (now - call.deadline >= 0 && now - call.deadline >= call.extensionNanos()) {
					call.expired();
				}
				else {
					call.waits(now);
				}
			}
		}
		finally {
			if (!this.calls.isEmpty()) {
				sweepLater();
			}
		}
	}

	/**
	 * Stops the client thread. Discards tasks that have not started, and waits up to the
	 * given timeout for a running task to finish, unless that task is the caller.
	 */
	void close(Duration limit) {
		this.loop.close(limit);
	}

}
