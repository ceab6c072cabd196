package io.submarine.cluster.benchmark.client;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.benchmark.Message;

/**
 * Writes one key at a fixed, low rate while watchers on all servers follow that key.
 */
final class LightLoad {

	private static final String KEY = "bench-light/number";

	private LightLoad() {
	}

	/**
	 * Runs the load. A write starts late if a watcher is still waiting for the previous
	 * write, so the result includes the rate that was achieved.
	 * @param request the addresses and process IDs of the servers, the number of
	 * watchers, and the number and rate of the writes
	 * @return the latencies in milliseconds from the start of a write, and the CPU usage
	 * in percent of a core
	 */
	static Message run(Target target, Message request) throws Exception {
		String[] servers = request.text("servers").split(",", -1);
		int readers = (int) request.number("readers");
		Phaser seen = new Phaser(readers + 1);
		List<Target.Watch> watches = new ArrayList<>();
		try {
			// The first write waits for the election, which is not part of the load.
			FailOver.putUntilAcknowledged(target);
			put(target, 0);
			for (int i = 0; i < readers; i++) {
				watches.add(target.watch(servers[i % servers.length], KEY, new WatchLatency.Reader(1, seen)));
			}
			return measure(target, request, seen);
		}
		finally {
			watches.forEach(Target.Watch::close);
		}
	}

	private static Message measure(Target target, Message request, Phaser seen) throws Exception {
		long count = request.number("count");
		long interval = TimeUnit.SECONDS.toNanos(1) / request.number("rate");
		LatencyHistogram writes = new LatencyHistogram();
		LatencyHistogram notifications = new LatencyHistogram();
		Processors servers = new Processors(request.text("pids"));
		Processors client = new Processors(Long.toString(ProcessHandle.current().pid()));
		long serversBefore = servers.used().toNanos();
		long clientBefore = client.used().toNanos();
		long start = System.nanoTime();
		for (long number = 1; number <= count; number++) {
			long sent = System.nanoTime();
			put(target, number);
			writes.record(System.nanoTime() - sent);
			WatchLatency.awaitAll(seen);
			notifications.record(System.nanoTime() - sent);
			TimeUnit.NANOSECONDS.sleep(start + number * interval - System.nanoTime());
		}
		long elapsed = System.nanoTime() - start;
		return Message.of("done")
			.with("rate", count * 1e9 / elapsed)
			.with("cpu", 100.0 * (servers.used().toNanos() - serversBefore) / elapsed)
			.with("client-cpu", 100.0 * (client.used().toNanos() - clientBefore) / elapsed)
			.with("write-median", writes.percentile(0.5) / 1e6)
			.with("write-tail", writes.percentile(0.99) / 1e6)
			.with("watch-median", notifications.percentile(0.5) / 1e6)
			.with("watch-tail", notifications.percentile(0.99) / 1e6);
	}

	private static void put(Target target, long number) throws Exception {
		target.put(KEY, ByteBuffer.allocate(Long.BYTES).putLong(number).array()).get(30, TimeUnit.SECONDS);
	}

}
