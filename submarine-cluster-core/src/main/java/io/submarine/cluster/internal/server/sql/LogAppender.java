package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.InstanceReport;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.RowContent;
import io.submarine.cluster.internal.sqllog.LogRow;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.sqllog.LogStoreException.Problem;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.sqllog.Written;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Moment;

/**
 * Appends this instance's rows, one at a time. Everything that is submitted while a row
 * is in flight shares the next row. This class is thread-safe, and only
 * {@link #appendNow} blocks.
 * <p>
 * A part is acknowledged only if the database has confirmed the commit <em>and</em> the
 * row has been applied. Seeing the row is not enough, because PostgreSQL shows a commit
 * that was canceled while it waited for a standby, and a failover then loses it.
 */
final class LogAppender {

	private static final long HEARTBEAT_NANOS = Duration.ofMillis(1500).toNanos();

	/** A row that is written anyway carries the report, which postpones the heartbeat. */
	private static final long EARLY_REPORT_NANOS = Duration.ofMillis(500).toNanos();

	/** How long a row may keep losing races or staying invisible. */
	private static final long ATTEMPTS_NANOS = Duration.ofSeconds(4).toNanos();

	private static final int MAX_POLLS_FOR_OWN_ROW = 10;

	private static final int MAX_ATTEMPTS = 1000;

	private final LogStore store;

	private final LogFollower follower;

	private final long writer;

	private final Host host;

	private final Ending.Holder end;

	private final Loop loop;

	private final RandomGenerator tags;

	private final BackOff backOff;

	private final Trouble trouble;

	private final Trouble catchUp;

	private final Queue<Part> waiting = new ConcurrentLinkedQueue<>();

	private final AtomicBoolean scheduled = new AtomicBoolean();

	private volatile long reportedNanos;

	private volatile long retryNanos;

	private volatile @Nullable Confirmed confirmed;

	LogAppender(LogStore store, LogFollower follower, long writer, Host host, Ending.Holder end, Loop loop,
			RandomGenerator tags) {
		this.store = store;
		this.follower = follower;
		this.writer = writer;
		this.host = host;
		this.end = end;
		this.loop = loop;
		this.tags = tags;
		this.backOff = new BackOff(Duration.ofMillis(500), tags);
		this.trouble = new Trouble(loop.clock());
		this.catchUp = new Trouble(loop.clock());
		this.retryNanos = now();
		this.reportedNanos = now() - HEARTBEAT_NANOS;
	}

	Trouble trouble() {
		return this.trouble;
	}

	/**
	 * Returns whether the current append has been reading the rows of other instances for
	 * longer than the given time. No further row is appended meanwhile.
	 */
	boolean isCatchingUpLongerThan(Duration time) {
		return this.catchUp.lastsLongerThan(time);
	}

	/** Returns whether an append is under way, and has started within the given time. */
	boolean isAppendingForLessThan(Duration time) {
		Duration duration = this.trouble.duration();
		return duration.isPositive() && duration.compareTo(time) < 0;
	}

	/** Returns the last row that was acknowledged, or {@code null} if there is none. */
	@Nullable AppliedRow lastConfirmed() {
		Confirmed last = this.confirmed;
		return (last != null) ? last.row() : null;
	}

	/**
	 * Returns whether a row that was sent within the given time has been acknowledged.
	 */
	boolean hasConfirmedWithin(long nanos) {
		Confirmed last = this.confirmed;
		return last != null && now() - last.sentNanos() <= nanos;
	}

	/**
	 * Adds content to the next row. The callbacks run on the loop and must not block.
	 * @param onFailed receives {@code OUTCOME_UNKNOWN} if the row may be in the log
	 */
	void submit(Consumer<RowContent.Builder> content, Consumer<AppliedRow> onConfirmed, Consumer<Refusal> onFailed) {
		this.waiting.add(new Part(content, onConfirmed, onFailed));
		schedule();
	}

	/** Appends a report as soon as possible. */
	void reportSoon() {
		this.reportedNanos = now() - HEARTBEAT_NANOS;
		schedule();
	}

	/** Appends a report if it is due. Must be called several times per second. */
	void tick() {
		if (isReportDue(HEARTBEAT_NANOS)) {
			schedule();
		}
	}

	private boolean isReportDue(long nanos) {
		return now() - this.reportedNanos >= nanos;
	}

	private void schedule() {
		this.loop.scheduleOnce(this.scheduled, this::appendWaiting, Math.max(0, this.retryNanos - now()));
	}

	private void appendWaiting() {
		if (!this.waiting.isEmpty() || isReportDue(HEARTBEAT_NANOS)) {
			try {
				appendNow();
			}
			catch (LogStoreException ex) {
				if (!this.end.hasHappened()) {
					reportSoon();
				}
			}
		}
	}

	/**
	 * Appends the waiting parts on the calling thread, which must be the loop unless
	 * nothing has been submitted yet.
	 * @throws LogStoreException if the row was not acknowledged
	 */
	void appendNow() {
		try {
			appendAndAcknowledge();
		}
		finally {
			this.follower.publish();
		}
	}

	private void appendAndAcknowledge() {
		List<Part> parts = new ArrayList<>();
		for (Part part = this.waiting.poll(); part != null; part = this.waiting.poll()) {
			parts.add(part);
		}
		Moment sent = this.loop.clock().now();
		this.trouble.attempting();
		AppliedRow row;
		try {
			RowContent content = content(parts);
			row = append(content.toByteString(), this.host.announcesWith(content), sent.nanos());
		}
		catch (RuntimeException | Error ex) {
			LogStoreException failure = (ex instanceof LogStoreException known) ? known
					: new LogStoreException(Problem.UNAVAILABLE, "The append has failed with " + ex + ".", true, ex);
			fail(parts, failure);
			throw failure;
		}
		this.confirmed = new Confirmed(row, sent.nanos());
		this.trouble.succeeded();
		this.backOff.succeeded();
		this.host.confirmed(row, sent);
		parts.forEach((part) -> part.onConfirmed().accept(row));
	}

	private RowContent content(List<Part> parts) {
		RowContent.Builder content = RowContent.newBuilder().setFormatLevel(this.host.formatLevel());
		if (isReportDue(EARLY_REPORT_NANOS)) {
			this.reportedNanos = now();
			content.setReport(this.host.report());
		}
		parts.forEach((part) -> part.content().accept(content));
		return content.build();
	}

	private AppliedRow append(ByteString content, boolean announce, long sent) {
		for (int attempt = 0; attempt < MAX_ATTEMPTS && !this.end.hasHappened()
				&& (attempt < 2 || now() - sent < ATTEMPTS_NANOS); attempt++) {
			long tag = this.tags.nextLong();
			this.follower.expect(tag, content);
			RowId anchor = this.follower.anchor();
			Written written = this.store.append(anchor, tag, this.writer, content, announce);
			if (written.changed()) {
				return awaitOwnRow(anchor, written.rows());
			}
			// The anchor is gone, an earlier statement of this instance has arrived late,
			// or another instance has won a race.
			catchUp(this.follower::poll, false);
		}
		throw mismatch("The database does not accept this instance's rows.", false);
	}

	private AppliedRow awaitOwnRow(RowId anchor, List<LogRow> returned) {
		for (int i = 0; i < MAX_POLLS_FOR_OWN_ROW; i++) {
			AppliedRow row = catchUp(() -> this.follower.awaitExpected(anchor, returned), true);
			if (row != null) {
				return row;
			}
		}
		throw mismatch("The database has confirmed a row, but does not return it.", true);
	}

	private <T extends @Nullable Object> T catchUp(Supplier<T> read, boolean mayHaveCommitted) {
		this.catchUp.attempting();
		try {
			return read.get();
		}
		catch (LogStoreException ex) {
			throw new LogStoreException(ex.problem(), String.valueOf(ex.getMessage()), mayHaveCommitted, ex);
		}
		finally {
			this.catchUp.succeeded();
		}
	}

	/** After a failover, one of the connections may still lead to the former primary. */
	private LogStoreException mismatch(String symptom, boolean mayHaveCommitted) {
		Ending ending = this.end.get();
		if (ending != null) {
			return new LogStoreException(Problem.UNAVAILABLE,
					"This instance has stopped following the log, because %s.".formatted(ending.reason()),
					mayHaveCommitted, null);
		}
		this.store.reconnect();
		return new LogStoreException(Problem.UNAVAILABLE,
				symptom + " Make sure that all connections of the DataSource lead to the same database.",
				mayHaveCommitted, null);
	}

	private void fail(List<Part> parts, LogStoreException failure) {
		String message = String.valueOf(failure.getMessage());
		this.trouble.failed(message);
		this.retryNanos = now() + this.backOff.pause(now());
		Refusal refusal = failure.mayHaveCommitted() ? RequestRefusals.inDoubt(message)
				: RequestRefusals.unavailable(message);
		parts.forEach((part) -> part.onFailed().accept(refusal));
	}

	private long now() {
		return this.loop.clock().nanoTime();
	}

	private record Part(Consumer<RowContent.Builder> content, Consumer<AppliedRow> onConfirmed,
			Consumer<Refusal> onFailed) {
	}

	private record Confirmed(AppliedRow row, long sentNanos) {
	}

	/** What the appender needs from its runtime. Implementations must not block. */
	interface Host {

		int formatLevel();

		InstanceReport report();

		/** Returns whether the append of the row also notifies the other instances. */
		boolean announcesWith(RowContent content);

		/** Called for each acknowledged row, before the callbacks of its parts. */
		void confirmed(AppliedRow row, Moment sent);

	}

}
