package io.submarine.cluster.benchmark.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;

import io.submarine.cluster.benchmark.CommandLoop;
import io.submarine.cluster.benchmark.Message;

/**
 * A client process that takes locks of one system. Times are those of
 * {@link System#nanoTime}, which all processes of a machine share.
 */
public final class LockProgram {

	private final Locks locks;

	private final AtomicReference<AutoCloseable> held = new AtomicReference<>(() -> {
	});

	private LockProgram(Locks locks) {
		this.locks = locks;
	}

	/**
	 * Answers requests until the parent ends. On SIGTERM, it releases its lock.
	 * @param locks the locks of the system
	 */
	public static void run(Locks locks) {
		LockProgram program = new LockProgram(locks);
		Runtime.getRuntime().addShutdownHook(new Thread(new FutureTask<>(program::release)));
		CommandLoop.run(Map.of("load", program::load, "contend", program::contend, "acquire", program::acquire,
				"release", (request) -> program.release()));
	}

	/** Each caller acquires and releases a lock of its own. */
	private Message load(Message request) throws Exception {
		long begun = System.nanoTime();
		long until = request.number("until");
		List<Future<Long>> callers = new ArrayList<>();
		for (int i = 0; i < request.number("callers"); i++) {
			String name = "lock-" + i;
			FutureTask<Long> caller = new FutureTask<>(() -> {
				long count = 0;
				for (; System.nanoTime() < until; count++) {
					this.locks.acquire(name).close();
				}
				return count;
			});
			callers.add(caller);
			new Thread(caller).start();
		}
		long total = 0;
		for (Future<Long> caller : callers) {
			total += caller.get();
		}
		return Message.of("done").with("rate", total * 1e9 / (System.nanoTime() - begun));
	}

	/** Releases the lock as soon as it has it, and reports these moments. */
	private Message contend(Message request) throws Exception {
		long until = request.number("until");
		StringJoiner times = new StringJoiner(",");
		do {
			AutoCloseable lock = this.locks.acquire("contended");
			long at = System.nanoTime();
			lock.close();
			times.add(Long.toString(at));
		}
		while (System.nanoTime() < until);
		return Message.of("done").with("times", times);
	}

	private Message acquire(Message request) throws Exception {
		this.held.set(this.locks.acquire(request.text("name")));
		return Message.of("done").with("at", System.nanoTime());
	}

	private Message release() throws Exception {
		long at = System.nanoTime();
		this.held.getAndSet(() -> {
		}).close();
		return Message.of("done").with("at", at);
	}

	/** The locks of a system. */
	@FunctionalInterface
	public interface Locks {

		/** The time after which every system frees the locks of a silent process. */
		Duration SESSION = Duration.ofSeconds(9);

		/**
		 * Waits for a lock.
		 * @param name its name
		 * @return releases it and waits for the answer
		 * @throws Exception if the system fails
		 */
		AutoCloseable acquire(String name) throws Exception;

	}

}
