package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Pool;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.support.concurrent.Ticker;

/**
 * The threads of a server from one start to the next stop.
 *
 * @param writer appends rows, and loads the state again
 * @param reader polls
 * @param maintenance compacts the log and computes checksums
 * @param timer runs tasks that must not wait for the database
 * @param renewer renews leases while the writer is catching up with the log
 * @param readers completes reads that had to wait
 * @param streams serves change feeds, scans and topics
 * @param polls schedules the periodic polls on the reader
 * @param ticks schedules the periodic checks on the timer
 */
record LogThreads(Loop writer, Loop reader, Loop maintenance, Loop timer, Pool renewer, Pool readers, Pool streams,
		Ticker polls, Ticker ticks) {

	private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);

	static LogThreads create(String cluster, Scheduler scheduler) {
		String suffix = "-" + cluster;
		Loop reader = scheduler.newLoop("cluster-log-reader" + suffix);
		Loop timer = scheduler.newLoop("cluster-log-timer" + suffix);
		return new LogThreads(scheduler.newLoop("cluster-log-writer" + suffix), reader,
				scheduler.newLoop("cluster-log-maintenance" + suffix), timer,
				scheduler.newPool("cluster-log-renewer" + suffix, 1),
				scheduler.newPool("cluster-log-reads" + suffix, 2),
				scheduler.newPool("cluster-log-streams" + suffix, 2),
				new Ticker(reader, LogPoller.MIN_INTERVAL_NANOS, LogPoller.MAX_INTERVAL_NANOS),
				new Ticker(timer, Liveness.TICK_NANOS, Liveness.IDLE_TICK_NANOS));
	}

	/**
	 * Stops the threads. A running statement gets time to finish before its thread is
	 * interrupted, because an interrupt closes the file of an embedded H2 database.
	 */
	void close() {
		List<Loop> loops = List.of(this.timer, this.writer, this.reader, this.maintenance);
		await(CompletableFuture.allOf(loops.stream().map(LogThreads::closeWhenIdle).toArray(CompletableFuture[]::new)));
		loops.forEach((loop) -> loop.close(CLOSE_LIMIT));
		this.renewer.stop(CLOSE_LIMIT);
		this.readers.stop(CLOSE_LIMIT);
		this.streams.stop(CLOSE_LIMIT);
	}

	private static CompletableFuture<?> closeWhenIdle(Loop loop) {
		return CompletableFuture.runAsync(() -> loop.close(Duration.ZERO), loop);
	}

	/** Waits briefly for a step of the shutdown that is not essential. */
	static void await(Future<?> step) {
		try {
			step.get(CLOSE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (ExecutionException | TimeoutException ex) {
			Loggers.get(LogThreads.class).debug("The shutdown continues without waiting for the database", ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
