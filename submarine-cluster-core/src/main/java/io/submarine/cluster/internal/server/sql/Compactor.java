package io.submarine.cluster.internal.server.sql;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.sqllog.Seal;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Keeps the log short by taking snapshots and deleting the rows before them. Every
 * instance checks whether that is due, so that each one can report a delay, but only the
 * housekeeper acts. {@link #run} must be called on a single thread, and blocks.
 */
final class Compactor {

	static final long INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

	/**
	 * How much larger than the state the log must be. If the rows hold little more than
	 * the current data, a snapshot only stores that data a second time.
	 */
	private static final long MIN_SURPLUS_BYTES = 4L << 20;

	private static final long MAX_SNAPSHOT_AGE_MILLIS = Duration.ofDays(1).toMillis();

	/**
	 * How long rows outlive their snapshot. An instance that pauses for less time need
	 * not reload, and a standby of the database has received the snapshot by then.
	 */
	private static final long RETENTION_MILLIS = Duration.ofMinutes(10).toMillis();

	/** Limits the queries of idle instances, and how often a snapshot is read back. */
	private static final long SURVEY_NANOS = Duration.ofMinutes(1).toNanos();

	private static final Logger logger = Loggers.get(Compactor.class);

	private final Snapshots snapshots;

	private final LogAppender appender;

	private final Instances instances;

	private final LogSize size;

	private final Instrumentation instrumentation;

	private final Clock clock;

	private final Trouble snapshotOverdue;

	private final Trouble deletionOverdue;

	private final LogLimiter failureWarning = new LogLimiter();

	private final Set<RowId> corrupt = new HashSet<>();

	private volatile Survey survey;

	/** The surveys that follow a snapshot must not postpone the periodic deletion. */
	private long periodicNanos;

	Compactor(LogContext context, Seal loaded, LogAppender appender, Instances instances, LogSize size) {
		this.snapshots = context.snapshots();
		this.appender = appender;
		this.instances = instances;
		this.size = size;
		this.instrumentation = context.instrumentation();
		this.clock = context.clock();
		this.snapshotOverdue = new Trouble(this.clock);
		this.deletionOverdue = new Trouble(this.clock);
		this.survey = new Survey(loaded.row().index(), List.of(loaded));
		this.periodicNanos = this.clock.nanoTime() - SURVEY_NANOS;
	}

	void run() {
		Survey before = this.survey;
		try {
			boolean surveyDue = this.clock.nanoTime() - this.periodicNanos >= SURVEY_NANOS;
			boolean acts = this.instances.isHousekeeper();
			if (surveyDue || (acts && isSnapshotDue())) {
				survey();
			}
			if (surveyDue) {
				this.periodicNanos = this.clock.nanoTime();
			}
			// The deletion comes first, because a full database rejects snapshots.
			if (acts && surveyDue) {
				deleteOldRows();
			}
			if (acts && isSnapshotDue()) {
				takeSnapshot();
			}
		}
		catch (LogStoreException ex) {
			// The status already reports an outage.
			if (!this.appender.trouble().hasFailed()
					&& this.failureWarning.atMostEvery(Duration.ofMinutes(10), this.clock.nanoTime())) {
				logger.warn("Failed to compact the log of cluster '{}', so the table submarine_log keeps growing. {}",
						this.snapshots.cluster(), ex.getMessage());
			}
		}
		// Under constant load, more work is due again by the time an instance sees that
		// the housekeeper has done some.
		track(this.snapshotOverdue, isSnapshotDue() && Objects.equals(newestSeal(), before.newestSeal()));
		track(this.deletionOverdue, deletable() != null && firstIndex() == before.firstIndex());
	}

	private static void track(Trouble overdue, boolean stuck) {
		if (stuck) {
			overdue.attempting();
		}
		else {
			overdue.succeeded();
		}
	}

	private void survey() {
		LogStore store = this.snapshots.store();
		List<Seal> seals = store.seals().stream().filter((seal) -> !this.corrupt.contains(seal.row())).toList();
		this.survey = new Survey(store.firstIndex(), seals);
		this.size.forgetBelow(this.survey.firstIndex());
	}

	private boolean isSnapshotDue() {
		AppliedRow own = this.appender.lastConfirmed();
		Seal newest = newestSeal();
		return own != null && (newest == null || isOlderThan(newest, MAX_SNAPSHOT_AGE_MILLIS)
				|| this.size.bytesAfter(newest.row().index()) > own.state().snapshotBytes() + MIN_SURPLUS_BYTES);
	}

	/** A seal from the future of a clock that has been set back is old too. */
	private boolean isOlderThan(Seal seal, long millis) {
		return Math.abs(this.instances.newestMillis() - seal.timeMillis()) >= millis;
	}

	/**
	 * Stores the state at this instance's last row. No other instance uploads a snapshot
	 * for that row, so the chunks of two uploads cannot mix.
	 */
	void takeSnapshot() {
		AppliedRow own = Objects.requireNonNull(this.appender.lastConfirmed());
		long begin = this.instrumentation.begin();
		if (this.snapshots.upload(own.row().id(), own.state())) {
			this.instrumentation.snapshotWritten(begin);
		}
		survey();
	}

	private @Nullable Seal deletable() {
		Survey last = this.survey;
		return last.seals()
			.stream()
			.filter((seal) -> seal.row().index() > last.firstIndex() && isOlderThan(seal, RETENTION_MILLIS))
			.findFirst()
			.orElse(null);
	}

	private void deleteOldRows() {
		Seal seal = deletable();
		if (seal == null) {
			return;
		}
		try {
			this.snapshots.verify(seal.row());
			this.snapshots.store().deleteBelow(seal.row());
		}
		catch (IOException ex) {
			logger.warn("The snapshot of cluster '{}' at row {} {}. The rows before it are kept until a later snapshot "
					+ "replaces it.", this.snapshots.cluster(), seal.row().index(), ex.getMessage());
			this.corrupt.add(seal.row());
		}
		survey();
	}

	long firstIndex() {
		return this.survey.firstIndex();
	}

	@Nullable Seal newestSeal() {
		return this.survey.newestSeal();
	}

	/** Returns for how long a snapshot or a deletion has been due without progress. */
	Duration delay() {
		return Collections.max(List.of(this.snapshotOverdue.duration(), this.deletionOverdue.duration()));
	}

	private record Survey(long firstIndex, List<Seal> seals) {

		@Nullable Seal newestSeal() {
			return this.seals.isEmpty() ? null : this.seals.get(0);
		}

	}

}
