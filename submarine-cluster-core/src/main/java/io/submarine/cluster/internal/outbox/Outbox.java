package io.submarine.cluster.internal.outbox;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Pool;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The rows of one name, and the thread that relays them. The thread exists only while
 * there is work. Thread-safe.
 */
public final class Outbox {

	private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

	private static final long MAX_RETRY_MILLIS = 1_000;

	private static final Logger logger = Loggers.get(Outbox.class);

	final RowKeys keys;

	private final Context context;

	private final String name;

	private final Rows table;

	private final RelaySteps steps;

	private final Pool thread;

	private final Loop loop;

	private final AtomicBoolean woken = new AtomicBoolean();

	private final RateLimitedLog warnings = new RateLimitedLog(logger);

	private volatile boolean started;

	/** Is set by the shutdown, and completes when the remaining work is done. */
	private volatile @Nullable CompletableFuture<Boolean> stopped;

	private volatile @Nullable Exception lastFailure;

	private Loop.Task timer = Loop.Task.DROPPED;

	private int failures;

	Outbox(Context context, String name, Rows table) {
		this.context = context;
		this.name = name;
		this.table = table;
		this.keys = new RowKeys(name);
		this.steps = new RelaySteps(context, name, table, this.keys);
		this.thread = context.client().scheduler().newPool("cluster-outbox", 1);
		this.loop = context.client().scheduler().newLoop("the outbox", this.thread);
	}

	/** Starts the periodic sweeps. Commits and barriers do not need this call. */
	public void start() {
		this.stopped = null;
		this.started = true;
		wake();
	}

	/**
	 * Sends the waiting rows for up to five seconds, and closes the table. Rows that
	 * remain are relayed by another instance, or after the next startup.
	 */
	public void stop() {
		CompletableFuture<Boolean> finished = new CompletableFuture<>();
		this.started = false;
		this.stopped = finished;
		wake();
		Callbacks.await(finished, STOP_TIMEOUT, (timeout) -> this.loop.execute(() -> close(timeout)));
		this.thread.stop(finished.isDone() ? STOP_TIMEOUT : Duration.ZERO);
	}

	/** Like {@link #stop}, for an outbox that never sweeps and is used again later. */
	void flush() {
		stop();
		this.stopped = null;
	}

	/** Queues the rows of a completed transaction, all of which have one kind. */
	CompletableFuture<Boolean> committed(List<Row> rows) {
		return queued(rows.getFirst().kind(), this.steps.requests.add(new Request(rows, false)));
	}

	/** Queues a transaction's rows of one kind, which are too many for a pass. */
	CompletableFuture<Boolean> committed(String kind) {
		return queued(kind, this.steps.requests.sweep(kind));
	}

	private CompletableFuture<Boolean> queued(String kind, CompletableFuture<Boolean> sent) {
		if (kind.equals(RowKeys.EVENT)) {
			this.context.client().precedence().eventQueued(sent);
		}
		wake();
		return sent;
	}

	/** See {@link io.submarine.cluster.internal.client.Precedence#afterTasks}. */
	CompletableFuture<Boolean> barrier(TaskEdit edit) {
		CompletableFuture<Boolean> done = this.steps.requests.add(new Request(List.of(this.keys.of(edit)), true));
		wake();
		ClusterClient client = this.context.client();
		Duration timeout = client.startupWait().extend(this.context.timeout());
		Loop.Task limit = client.scheduler()
			.schedule(() -> done.completeExceptionally(notRelayed(this.lastFailure)), timeout, client.ownTasks());
		var _ = done.whenComplete((relayed, failure) -> limit.cancel());
		return done;
	}

	private static NotAppliedException notRelayed(@Nullable Exception cause) {
		return new NotAppliedException(Reason.NO_QUORUM,
				"The call must follow the committed changes of its task or group, but the table submarine_outbox could "
						+ "not be relayed in time. Cause: "
						+ ((cause != null) ? cause : "the database or the cluster is slow, or many rows are waiting"),
				cause);
	}

	CompletableFuture<Boolean> sweep(@Nullable String type) {
		CompletableFuture<Boolean> done = this.steps.requests
			.sweep((type != null) ? this.keys.kindOf(type) : Requests.ALL_KINDS);
		wake();
		return done;
	}

	boolean hasRefusedRows(String type) {
		return this.steps.sender.fullKinds.contains(this.keys.kindOf(type));
	}

	boolean sawFullQuota() {
		return this.steps.sender.sawFullQuota();
	}

	private void wake() {
		if (this.woken.compareAndSet(false, true)) {
			this.loop.execute(() -> {
				this.woken.set(false);
				if (this.failures < 2 || this.stopped != null) {
					step();
				}
			});
		}
	}

	boolean isFailing() {
		return this.lastFailure != null;
	}

	private void step() {
		this.timer.cancel();
		long delay;
		try {
			if (this.steps.nanosUntilStep(this.started) <= 0) {
				this.steps.step(this.started);
			}
			if (this.stopped != null && this.steps.isDone()) {
				this.steps.sender.finish();
				close(null);
			}
			this.failures = 0;
			this.lastFailure = null;
			delay = Math.max(0, this.steps.nanosUntilStep(this.started));
		}
		catch (SQLException | RuntimeException ex) {
			delay = failed(ex);
		}
		if (delay == 0) {
			wake();
		}
		else if (delay != Long.MAX_VALUE) {
			this.timer = this.loop.schedule(this::step, delay);
		}
	}

	/** Retries immediately after a first failure, which is usually a stale connection. */
	private long failed(Exception failure) {
		this.lastFailure = failure;
		if (this.failures++ == 0) {
			logger.debug("Failed to relay the outbox '{}'", this.name, failure);
			return 0;
		}
		if (this.stopped != null || this.context.client().isStopped()) {
			close(failure);
			return Long.MAX_VALUE;
		}
		this.warnings.warn(("Failed to relay the committed events, cache evictions or tasks of the outbox '%s'. They "
				+ "are kept, and the relay retries. Cause: %s")
			.formatted(this.name, failure));
		return TimeUnit.MILLISECONDS.toNanos(Math.min(MAX_RETRY_MILLIS, 100L * this.failures));
	}

	private void close(@Nullable Exception cause) {
		this.timer.cancel();
		this.failures = 0;
		if (cause != null) {
			this.steps.abandon(notRelayed(cause));
		}
		this.table.close();
		CompletableFuture<Boolean> finished = this.stopped;
		if (finished != null) {
			finished.complete(true);
		}
	}

	/**
	 * What the outboxes of one cluster share.
	 *
	 * @param client the cluster's client
	 * @param timeout the operation timeout
	 * @param writer sends a command, and takes its name in error messages
	 */
	record Context(ClusterClient client, Duration timeout,
			BiFunction<String, Command, CompletableFuture<Reply>> writer) {

		long nanoTime() {
			return this.client.scheduler().clock().nanoTime();
		}

	}

}
