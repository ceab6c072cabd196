package io.submarine.cluster.benchmark.client;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.submarine.cluster.benchmark.Message;

/** Measures the time from the loss of the leader to the next acknowledged write. */
final class FailOver {

	private static final String KEY = "probe/fail-over";

	private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(60);

	private FailOver() {
	}

	/**
	 * Kills a process and writes until a write is acknowledged.
	 * @param target the system
	 * @param request the leader's pid
	 * @return the time between the two in milliseconds
	 * @throws Exception if no write is acknowledged within a minute
	 */
	static Message run(Store target, Message request) throws Exception {
		putUntilAcknowledged(target);
		ProcessHandle leader = ProcessHandle.of(request.number("pid")).orElseThrow();
		long killed = System.nanoTime();
		leader.destroyForcibly();
		putUntilAcknowledged(target);
		return Message.of("done").with("millis", (System.nanoTime() - killed) / 1e6);
	}

	static Message putUntilAcknowledged(Store target) throws Exception {
		long start = System.nanoTime();
		while (true) {
			try {
				put(target);
				return Message.of("done");
			}
			catch (ExecutionException | TimeoutException ex) {
				if (System.nanoTime() - start > LONGEST_NANOS) {
					throw ex;
				}
			}
		}
	}

	private static void put(Store target) throws InterruptedException, ExecutionException, TimeoutException {
		target.put(KEY, System.nanoTime()).get(20, TimeUnit.SECONDS);
	}

}
