package io.submarine.cluster.benchmark.tasks;

import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.submarine.cluster.benchmark.Message;

import org.springframework.transaction.support.TransactionTemplate;

/**
 * The threads of this instance that commit one transaction after the other, each with one
 * task. All times are those of the {@link Recorder}.
 */
final class Callers {

	/** The most callers that this instance will have, or 0 without transactions. */
	static final int MAX = Integer.getInteger("benchmark.callers", 0);

	private static final Executor THREADS = Thread.ofPlatform().name("caller-", 0).daemon()::start;

	private final Engine engine;

	private final TransactionTemplate transactions;

	private List<CompletableFuture<String>> running = List.of();

	Callers(Engine engine) {
		this.engine = engine;
		this.transactions = new TransactionTemplate(engine.transactionManager());
	}

	/** Enqueues the task with the ID 0, and rolls it back. */
	void rollBack() {
		this.transactions.executeWithoutResult((status) -> {
			this.engine.enqueue(Recorder.data(0));
			status.setRollbackOnly();
		});
	}

	/** Returns immediately, so that the other instances can start together. */
	void begin(Message request) {
		AtomicInteger ids = new AtomicInteger(Math.toIntExact(request.number("first")));
		int step = Math.toIntExact(request.number("step"));
		this.running = IntStream.range(0, Math.toIntExact(request.number("callers")))
			.mapToObj((caller) -> CompletableFuture
				.supplyAsync(() -> call(ids, step, request.number("begin"), request.number("end")), THREADS))
			.toList();
	}

	/**
	 * Lists the ID, the start and the end of each transaction. Fails if one has failed.
	 */
	String await() {
		return this.running.stream().map(CompletableFuture::join).collect(Collectors.joining(" "));
	}

	private String call(AtomicInteger ids, int step, long begin, long end) {
		try {
			TimeUnit.MICROSECONDS.sleep(begin - Recorder.now());
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException("Interrupted", ex);
		}
		StringJoiner commits = new StringJoiner(" ");
		long committed;
		do {
			int id = ids.getAndAdd(step);
			long begun = Recorder.now();
			this.transactions.executeWithoutResult((status) -> this.engine.enqueue(Recorder.data(id, begun)));
			committed = Recorder.now();
			commits.add(id + "_" + begun + "_" + committed);
		}
		while (committed < end);
		return commits.toString();
	}

}
