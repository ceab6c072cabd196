package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

import io.submarine.cluster.internal.concurrent.Loop;

/**
 * The thread of a client's engine: retries, time limits, the search for servers. State
 * that is confined to it needs no lock. A call is handled here only after a failure.
 * <p>
 * One sweep every 10 ms ends the calls in flight whose time is up. It pauses while there
 * are none. So a call costs an insertion and a removal, and no timer of its own.
 */
final class ClientThread {

	private static final long SWEEP_INTERVAL = Duration.ofMillis(10).toNanos();

	final Loop loop;

	private final Set<Call<?>> calls = ConcurrentHashMap.newKeySet();

	private final AtomicBoolean sweeping = new AtomicBoolean();

	private volatile boolean callsStopped;

	ClientThread(Loop loop) {
		this.loop = loop;
	}

	long nanoTime() {
		return this.loop.clock().nanoTime();
	}

	/** Runs a task soon; never after {@link #close}. */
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

	/** Ends every call, and each that is added from now on. */
	void stopCalls() {
		this.callsStopped = true;
		this.calls.forEach(Call::stopped);
	}

	private void sweepLater() {
		if (!this.sweeping.get() && this.sweeping.compareAndSet(false, true)) {
			schedule(this::sweep, SWEEP_INTERVAL);
		}
	}

	private void sweep() {
		try {
			long now = nanoTime();
			for (Call<?> call : this.calls) {
				if (now - call.deadline >= 0) {
					call.expired();
				}
				else {
					call.waits(now);
				}
			}
		}
		finally {
			this.sweeping.set(false);
			// A call that was added before the line above has not scheduled a sweep.
			if (!this.calls.isEmpty()) {
				sweepLater();
			}
		}
	}

	/**
	 * Drops tasks that have not begun and waits for the others, but not for its caller.
	 */
	void close(Duration limit) {
		this.loop.close(limit);
	}

}
