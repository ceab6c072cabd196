package io.submarine.cluster.benchmark.tasks;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.submarine.cluster.benchmark.Message;

/**
 * Records the runs of one measurement in this process. Runs wait until the measurement is
 * opened, so that a backlog can be stored first. All times are microseconds of the system
 * clock, which the processes share.
 */
final class Recorder {

	private static volatile Recorder current = new Recorder();

	private final CompletableFuture<Boolean> opened = new CompletableFuture<>();

	private final AtomicInteger started = new AtomicInteger();

	private final AtomicInteger ended = new AtomicInteger();

	private final AtomicLong lastEnd = new AtomicLong();

	private final Queue<Run> runs = new ConcurrentLinkedQueue<>();

	static Recorder current() {
		return current;
	}

	static void reset() {
		current = new Recorder();
	}

	/** Returns the data of a task that is enqueued now. */
	static String data(int id) {
		return data(id, now());
	}

	static String data(int id, long enqueued) {
		return id + ":" + enqueued;
	}

	static long now() {
		return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
	}

	void open() {
		this.opened.complete(true);
	}

	void runTask(String data) {
		this.started.incrementAndGet();
		this.opened.join();
		int colon = data.indexOf(':');
		end(Integer.parseInt(data, 0, colon, 10), now() - Long.parseLong(data, colon + 1, data.length(), 10));
	}

	void runJob(int id) {
		try {
			Thread.sleep(50);
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException("Interrupted", ex);
		}
		end(id, 0);
	}

	private void end(int id, long delay) {
		this.runs.add(new Run(id, delay));
		this.lastEnd.accumulateAndGet(now(), Math::max);
		this.ended.incrementAndGet();
	}

	Message progress() {
		return Message.of("done")
			.with("started", this.started.get())
			.with("ended", this.ended.get())
			.with("last", this.lastEnd.get());
	}

	/**
	 * Lists the ID of each run, and the time from its enqueuing to its start. The listed
	 * runs no longer count as ended, so a run that comes later is part of the next
	 * report.
	 */
	Message report() {
		StringJoiner report = new StringJoiner(" ");
		for (Run run = this.runs.poll(); run != null; run = this.runs.poll()) {
			this.ended.decrementAndGet();
			report.add(run.id() + "_" + run.delay());
		}
		return Message.of("done").with("runs", report);
	}

	private record Run(int id, long delay) {
	}

}
