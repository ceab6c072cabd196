package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.IntSupplier;

import io.submarine.cluster.internal.protocol.Work;
import io.submarine.cluster.internal.support.concurrent.Loop;

/**
 * Limits the concurrent runs of one queue on this instance. Accessed only on the worker's
 * loop.
 * <p>
 * While the runs take less time than a commit, the threads would mostly wait for their
 * next claims. The worker then asks for spare claims, which wait here for a thread.
 */
final class Slots {

	/** A run that ends within this time is cheaper than the command that reports it. */
	static final Duration SHORT_RUN = Duration.ofMillis(3);

	/** How long a spare claim waits before it is left to other workers. */
	private static final Duration WAIT_LIMIT = Duration.ofMillis(100);

	/** A run that takes longer gains little from a spare claim. */
	private static final Duration MAX_RUN_FOR_SPARES = Duration.ofMillis(10);

	/** The time in which the runs should use up their spare claims. */
	private static final Duration SUPPLY = Duration.ofMillis(30);

	private static final int MAX_SPARES_PER_SLOT = 9;

	private final Loop loop;

	/** Supplies the number of free threads that types share. */
	private final IntSupplier shared;

	/** The times at which the runs have taken their slots. */
	private final Map<Run, Long> taken = new HashMap<>();

	private final SequencedMap<Run, Runnable> waiting = new LinkedHashMap<>();

	private Loop.Task waitLimit = Loop.Task.DROPPED;

	private int sparesPerSlot;

	private boolean shares;

	Slots(Loop loop, IntSupplier shared) {
		this.loop = loop;
		this.shared = shared;
	}

	/** Returns how many of the shared threads this queue uses. */
	int sharedRuns() {
		return this.shares ? Math.max(0, this.taken.size() - 1) : 0;
	}

	Work.Capacity.Builder capacity(Handler handler) {
		int runs = this.taken.size();
		int free = Math.max(0, (handler.shares() ? 1 : handler.maxRuns()) - runs);
		int spare = this.sparesPerSlot * handler.maxRuns() - this.waiting.size();
		return Work.Capacity.newBuilder()
			.setFree(free)
			.setShared(Math.max(0, handler.maxRuns() - runs - free))
			.setRuns(runs)
			.setSpare(Math.max(0, spare));
	}

	/** Starts a run now, or when another run releases its slot. */
	void take(Run run, Handler handler, Runnable start) {
		this.shares = handler.shares();
		if (this.taken.size() < handler.maxRuns()
				&& (!this.shares || this.taken.isEmpty() || this.shared.getAsInt() > 0)) {
			this.taken.put(run, this.loop.clock().nanoTime());
			start.run();
			return;
		}
		if (this.waiting.isEmpty()) {
			this.waitLimit.cancel();
			this.waitLimit = this.loop.schedule(this::giveBackWaiting, WAIT_LIMIT);
		}
		this.waiting.put(run, start);
	}

	private void giveBackWaiting() {
		if (!this.waiting.isEmpty()) {
			this.sparesPerSlot = 0;
			this.waiting.keySet().forEach(Run::giveBack);
			this.waiting.clear();
		}
	}

	void release(Run run) {
		this.waiting.remove(run);
		Long since = this.taken.remove(run);
		if (since == null) {
			return;
		}
		long now = this.loop.clock().nanoTime();
		long nanos = Math.max(1, now - since);
		this.sparesPerSlot = (nanos < MAX_RUN_FOR_SPARES.toNanos())
				? Math.clamp(SUPPLY.toNanos() / nanos, 0, MAX_SPARES_PER_SLOT) : 0;
		if (!this.waiting.isEmpty()) {
			Run next = this.waiting.sequencedKeySet().getFirst();
			this.taken.put(next, now);
			Objects.requireNonNull(this.waiting.remove(next)).run();
		}
	}

}
