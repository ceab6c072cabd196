package io.submarine.cluster.internal.outbox;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

import org.jspecify.annotations.Nullable;

/**
 * The sweeps in progress, which take turns page by page. A sweep sends all rows of one
 * kind in order, whichever instance has stored them. Only the relay's thread uses this
 * class.
 */
final class Sweeps {

	/** Stands for the controls of all kinds, which must not wait behind refused tasks. */
	static final String CONTROLS = "";

	private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

	private static final long REFILL_NANOS = Duration.ofSeconds(1).toNanos();

	private final SequencedMap<String, Sweep> running = new LinkedHashMap<>();

	private final Outbox.Context context;

	private final Rows table;

	private final RowKeys keys;

	private final Sender sender;

	private final Requests requests;

	private final RandomGenerator random;

	/** Whether the table has tasks without keys, which must precede all other tasks. */
	boolean oldTasks;

	Sweeps(Outbox.Context context, Rows table, RowKeys keys, Sender sender, Requests requests) {
		this.context = context;
		this.table = table;
		this.keys = keys;
		this.sender = sender;
		this.requests = requests;
		this.random = context.client().scheduler().newRandom();
	}

	/**
	 * Returns a future that completes when all rows of a kind that have been committed by
	 * now are sent, and fails if some of them have to wait for the quota.
	 */
	CompletableFuture<Boolean> request(String kind) {
		Sweep sweep = this.running.computeIfAbsent(kind, this::newSweep);
		if (sweep.parked) {
			sweep.parked = false;
			sweep.dueAt = this.context.nanoTime();
		}
		if (sweep.last == 0) {
			return sweep.done;
		}
		if (sweep.next == null) {
			sweep.next = newSweep(kind);
		}
		return sweep.next.done;
	}

	private Sweep newSweep(String kind) {
		return new Sweep(kind, this.context.nanoTime());
	}

	/** Like {@link #request}, for a kind with more rows than a pass can send. */
	CompletableFuture<Boolean> requestCrowded(String kind) {
		CompletableFuture<Boolean> done = request(kind);
		Objects.requireNonNull(this.running.get(kind)).crowded = true;
		return done;
	}

	boolean isCrowded(String kind) {
		Sweep sweep = this.running.get(kind);
		return sweep != null && sweep.crowded;
	}

	/** Returns the time until {@link #sendPage} has work, if ever. */
	long nanosUntilPage() {
		return this.running.values().stream().mapToLong(this::nanosUntilDue).min().orElse(Long.MAX_VALUE);
	}

	private long nanosUntilDue(Sweep sweep) {
		return (sweep.parked || (this.oldTasks && RowKeys.isType(sweep.kind))) ? Long.MAX_VALUE
				: sweep.dueAt - this.context.nanoTime();
	}

	/** Returns whether every sweep has ended or waits for the quota. */
	boolean areDone() {
		return this.running.values()
			.stream()
			.allMatch((sweep) -> sweep.done.isDone() || nanosUntilDue(sweep) == Long.MAX_VALUE);
	}

	void sendPage() throws SQLException {
		Sweep sweep = this.running.values()
			.stream()
			.filter((each) -> nanosUntilDue(each) <= 0)
			.findFirst()
			.orElse(null);
		if (sweep == null) {
			return;
		}
		this.running.putLast(sweep.kind, sweep);
		if (sweep.kind.equals(CONTROLS)) {
			queueControls(sweep);
			return;
		}
		if (sweep.last == 0) {
			sweep.last = this.table.last(sweep.kind);
		}
		// While the quota is full, only one refused row enters the log.
		int limit = this.sender.fullKinds.contains(sweep.kind) ? 1 : Sender.PAGE;
		List<Row> page = (sweep.last != 0) ? this.table.ofKind(sweep.kind, sweep.cursor, sweep.last, limit) : List.of();
		Sender.Result result = this.sender.send(page, true);
		sweep.settled |= result.settled > 0;
		if (!result.waiting.isEmpty()) {
			awaitRoom(sweep);
		}
		else if (!result.stale) {
			advance(sweep, page, limit, result.settled == 0);
		}
	}

	/**
	 * Keeps the cursor, because a new sweep would read all deleted rows again while the
	 * database has a long transaction. Without progress, only a request retries.
	 */
	private void awaitRoom(Sweep sweep) {
		sweep.parked = !sweep.settled;
		sweep.settled = false;
		sweep.crowded = false;
		sweep.dueAt = this.context.nanoTime() + REFILL_NANOS;
		Sweep next = sweep.next;
		sweep.next = null;
		sweep.done.completeExceptionally(Sender.quotaFull());
		if (next != null) {
			next.done.completeExceptionally(Sender.quotaFull());
		}
	}

	private void advance(Sweep sweep, List<Row> page, int limit, boolean duplicates) {
		if (page.isEmpty() || !this.keys.isControl(page.getFirst())) {
			this.sender.fullKinds.remove(sweep.kind);
		}
		if (page.size() < limit || page.getLast().seq() == sweep.last) {
			this.oldTasks &= !sweep.kind.equals(RowKeys.OLD_TASKS);
			end(sweep).complete(true);
			return;
		}
		sweep.cursor = page.getLast().seq();
		if (duplicates && limit == Sender.PAGE) {
			// Another instance is sending the same rows.
			sweep.dueAt = this.context.nanoTime() + this.random.nextLong(MAX_PAUSE_NANOS);
		}
	}

	/** Passes send the controls, because only they notice an earlier row of a task. */
	private void queueControls(Sweep sweep) throws SQLException {
		List<Row> page = this.table.withKeys(Set.of(), Set.of(this.keys.controls), sweep.cursor, Long.MAX_VALUE,
				Sender.PAGE);
		for (Row row : page) {
			var _ = this.requests.add(new Request(List.of(row.withoutContent(row.seq())), false));
			sweep.cursor = Math.max(sweep.cursor, row.seq());
		}
		if (page.size() < Sender.PAGE) {
			end(sweep).complete(true);
		}
	}

	private CompletableFuture<Boolean> end(Sweep sweep) {
		this.running.compute(sweep.kind, (kind, ended) -> sweep.next);
		return sweep.done;
	}

	/** Ends all sweeps, and returns their futures. */
	List<CompletableFuture<Boolean>> clear() {
		List<CompletableFuture<Boolean>> futures = new ArrayList<>();
		while (!this.running.isEmpty()) {
			futures.add(end(this.running.firstEntry().getValue()));
		}
		return futures;
	}

	private static final class Sweep {

		final String kind;

		final CompletableFuture<Boolean> done = new CompletableFuture<>();

		/** Skips the rows that were deleted, but that the database still stores. */
		long cursor;

		/**
		 * The highest {@code seq} when the sweep began, or 0 before that. The predecessor
		 * of a later row can commit behind the cursor.
		 */
		long last;

		long dueAt;

		/** Whether the sweep has sent rows since the quota last refused one. */
		boolean settled;

		boolean parked;

		/** Whether passes leave this kind to the sweep. */
		boolean crowded;

		@Nullable Sweep next;

		Sweep(String kind, long dueAt) {
			this.kind = kind;
			this.dueAt = dueAt;
		}

	}

}
