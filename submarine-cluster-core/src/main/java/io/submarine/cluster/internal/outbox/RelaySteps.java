package io.submarine.cluster.internal.outbox;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.support.concurrent.Callbacks;

/**
 * Decides what the relay of one outbox does next. It has no thread and no timer, and only
 * the relay's thread uses it, except for its {@link #requests}.
 */
final class RelaySteps {

	private static final long SWEEP_NANOS = Duration.ofSeconds(5).toNanos();

	/**
	 * The interval of passes under a steady stream of tasks. Each pass costs writes of
	 * the relay and the worker, whose flushes delay the application's commits.
	 */
	private static final long PACE_NANOS = Duration.ofMillis(100).toNanos();

	/**
	 * The number of passes that must follow each other closely before passes wait. An
	 * application that commits rarely, or waits for each task, is thus never delayed.
	 */
	private static final int FREE_PASSES = 20;

	final Requests requests = new Requests();

	final Sender sender;

	private final Outbox.Context context;

	private final Rows table;

	private final RowKeys keys;

	private final Sweeps sweeps;

	private boolean checkedOldRows;

	private long sweepAt;

	private long passAt;

	/** A pass that starts before this time closely follows the previous pass. */
	private long closeUntil;

	private int freePasses = FREE_PASSES;

	RelaySteps(Outbox.Context context, String outbox, Rows table, RowKeys keys) {
		this.context = context;
		this.table = table;
		this.keys = keys;
		this.sender = new Sender(context, outbox, table, keys);
		this.sweeps = new Sweeps(context, table, keys, this.sender, this.requests);
		this.sweepAt = context.nanoTime();
		this.passAt = this.sweepAt;
		this.closeUntil = this.sweepAt;
	}

	/**
	 * Makes at most one pass for barriers, one for commits, and sends one page of a
	 * sweep. After a failure, the next step repeats the work.
	 * @param periodic whether to look for the rows that other instances have left
	 */
	void step(boolean periodic) throws SQLException {
		try {
			checkOldRows();
			pass(this.requests.take(true));
			passCommits();
			if (periodic && this.context.nanoTime() - this.sweepAt >= 0) {
				sweepAllKinds();
			}
			startSweeps();
			this.sweeps.sendPage();
			// Otherwise, the deletion runs while the next command is in flight.
			if (this.requests.isEmpty() && this.sweeps.nanosUntilPage() > 0) {
				this.sender.deleteIfDue();
			}
		}
		catch (SQLException ex) {
			this.sender.forgetAcknowledgments();
			throw ex;
		}
	}

	private void startSweeps() throws SQLException {
		List<String> all = this.requests.hasSweep(Requests.ALL_KINDS) ? this.table.kinds() : null;
		this.requests.takeSweeps().forEach((kind, done) -> {
			List<String> kinds = kind.equals(Requests.ALL_KINDS) ? all : List.of(kind);
			// A request for all kinds may have arrived just after the check above.
			CompletableFuture<Boolean> swept = (kinds == null) ? this.requests.sweep(kind)
					: CompletableFuture
						.allOf(kinds.stream().map(this.sweeps::request).toArray(CompletableFuture<?>[]::new))
						.thenApply((sent) -> true);
			var _ = swept.whenComplete(Callbacks.completing(done));
		});
	}

	private void passCommits() throws SQLException {
		long now = this.context.nanoTime();
		if (now - this.passAt >= 0 || !this.requests.commitsCanWait()) {
			List<Request> commits = this.requests.take(false);
			if (!commits.isEmpty()) {
				if (this.freePasses > 0) {
					this.freePasses = Math.min(FREE_PASSES, this.freePasses + ((now - this.closeUntil < 0) ? -1 : 1));
				}
				else if (commits.size() == 1) {
					this.freePasses = FREE_PASSES;
				}
				this.passAt = (this.freePasses > 0) ? now : now + PACE_NANOS;
				pass(commits);
				long end = this.context.nanoTime();
				this.closeUntil = end + (end - now);
			}
		}
	}

	/** Returns whether everything that was requested has been sent. */
	boolean isDone() {
		return this.requests.isEmpty() && this.sweeps.areDone();
	}

	/** Returns the time until the next step has work, if ever. */
	long nanosUntilStep(boolean periodic) {
		long sweep = periodic ? this.sweepAt - this.context.nanoTime() : Long.MAX_VALUE;
		long pass = this.requests.isEmpty() ? this.sender.nanosUntilDeletion()
				: this.requests.canWait() ? this.passAt - this.context.nanoTime() : 0;
		return Math.min(Math.min(sweep, pass), this.sweeps.nanosUntilPage());
	}

	/** Format level 2 has stored rows without keys, which no pass can find. */
	private void checkOldRows() throws SQLException {
		if (!this.checkedOldRows) {
			this.sweeps.oldTasks = this.table.last(RowKeys.OLD_TASKS) != 0;
			if (this.sweeps.oldTasks) {
				var _ = this.sweeps.request(RowKeys.OLD_TASKS);
			}
			if (this.table.ofKind(RowKeys.EVENT, 0, Long.MAX_VALUE, 1).stream().anyMatch((row) -> row.group() == 0)) {
				var _ = this.sweeps.requestCrowded(RowKeys.EVENT);
			}
			this.checkedOldRows = true;
		}
	}

	private void sweepAllKinds() throws SQLException {
		Set<String> kinds = new LinkedHashSet<>(this.table.kinds());
		this.sweepAt = this.context.nanoTime() + SWEEP_NANOS;
		this.sender.fullKinds.retainAll(kinds);
		this.sweeps.oldTasks &= kinds.contains(RowKeys.OLD_TASKS);
		if (!this.sender.fullKinds.isEmpty() && !this.sweeps.oldTasks) {
			kinds.add(Sweeps.CONTROLS);
		}
		for (String kind : kinds) {
			var _ = this.sweeps.request(kind);
		}
	}

	private void pass(List<Request> batch) throws SQLException {
		try {
			passOrHalve(batch);
		}
		catch (SQLException | RuntimeException ex) {
			batch.forEach(this.requests::repeat);
			throw ex;
		}
	}

	/** Halves a batch to find the requests whose keys have too many rows for a pass. */
	private void passOrHalve(List<Request> batch) throws SQLException {
		List<Request> open = new ArrayList<>(batch);
		open.removeIf(this::leaveToSweep);
		if (open.isEmpty() || new Pass(this.table, this.keys, this.sender, open).run()) {
			return;
		}
		if (open.size() == 1) {
			open.getFirst().follow(this.sweeps.requestCrowded(open.getFirst().kind()));
		}
		else {
			passOrHalve(open.subList(0, open.size() / 2));
			passOrHalve(open.subList(open.size() / 2, open.size()));
		}
	}

	private boolean leaveToSweep(Request request) {
		Row row = request.rows().getFirst();
		if (this.sweeps.oldTasks && RowKeys.isType(row.kind())) {
			var _ = this.sweeps.request(RowKeys.OLD_TASKS).whenComplete((sent, failure) -> {
				if (failure != null) {
					request.done().completeExceptionally(failure);
				}
				this.requests.repeat(request);
			});
			return true;
		}
		if (request.barrier() || this.keys.isControl(row)) {
			return false;
		}
		if (this.sweeps.isCrowded(row.kind())) {
			request.follow(this.sweeps.request(row.kind()));
			return true;
		}
		return this.sender.isRefused(row) && request.done().complete(true);
	}

	/** Gives up all work. The rows remain in the table. */
	void abandon(RuntimeException cause) {
		this.sender.forgetAcknowledgments();
		this.checkedOldRows = false;
		this.sweeps.clear().forEach((done) -> done.completeExceptionally(cause));
		this.requests.clear().forEach((done) -> done.completeExceptionally(cause));
	}

}
