package io.submarine.cluster.internal.server.sql;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.RowContent;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.sqllog.LogRow;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Reads the rows after the anchor and applies them to the replica. This class is
 * thread-safe, and only one thread at a time reads a page of rows.
 */
final class LogFollower {

	private static final long MAX_LAG_NANOS = 1_000_000_000;

	private static final Logger logger = Loggers.get(LogFollower.class);

	private final LogStore store;

	private final Replica replica;

	private final int formatLevel;

	private final Listener listener;

	private final Ending.Holder end;

	private final Clock clock;

	private final Trouble trouble;

	/** Fair, because a stream of reads must not keep an append from seeing its row. */
	private final ReentrantLock lock = new ReentrantLock(true);

	/** The size of the applied rows that the listener has not been told about. */
	private final AtomicLong unpublishedBytes = new AtomicLong();

	private volatile RowId anchor;

	private volatile long currentAtNanos;

	private volatile long resumedAtNanos;

	private volatile boolean resumed;

	private volatile boolean tablesMissing;

	private volatile @Nullable OwnRow own;

	LogFollower(LogStore store, Replica replica, RowId anchor, int formatLevel, Listener listener, Ending.Holder end,
			Clock clock) {
		this.store = store;
		this.replica = replica;
		this.anchor = anchor;
		this.formatLevel = formatLevel;
		this.listener = listener;
		this.end = end;
		this.clock = clock;
		this.trouble = new Trouble(clock);
		this.currentAtNanos = clock.nanoTime();
		this.resumedAtNanos = this.currentAtNanos;
	}

	RowId anchor() {
		return this.anchor;
	}

	Trouble trouble() {
		return this.trouble;
	}

	/** Returns whether the last poll has failed because the tables are missing. */
	boolean missesTables() {
		return this.tablesMissing;
	}

	/** Returns the time since the start of the last complete poll. */
	long stalenessNanos() {
		return Math.max(0, this.clock.nanoTime() - this.currentAtNanos);
	}

	/**
	 * Returns whether the last complete poll is over a second old. The result stays
	 * {@code true} for another second after the poll that ends such a lag, because
	 * listeners receive the missed events on their own threads.
	 * @param reloaded whether the loading of this follower's state has ended a lag
	 */
	boolean isBehind(boolean reloaded) {
		return stalenessNanos() > MAX_LAG_NANOS
				|| ((reloaded || this.resumed) && this.clock.nanoTime() - this.resumedAtNanos < MAX_LAG_NANOS);
	}

	/** Announces the row that this instance is about to append. */
	void expect(long tag, ByteString content) {
		this.own = new OwnRow(tag, content);
	}

	/**
	 * Applies the expected row unless another thread has done so. That takes a poll
	 * unless the append has returned all rows up to its own. The caller must call
	 * {@link #publish} afterward, so that it can acknowledge the row first.
	 * @param checked the anchor of the append
	 * @param returned the rows that the append has returned
	 * @return the applied row, or {@code null} if it is not visible
	 */
	@Nullable AppliedRow awaitExpected(RowId checked, List<LogRow> returned) {
		if (expected() == null && !returned.isEmpty()) {
			applyReturned(checked, returned);
		}
		Page page = Page.MORE;
		while (page == Page.MORE && expected() == null) {
			page = readPage();
		}
		return expected();
	}

	/** A poll may have moved the anchor since the append was sent. */
	private void applyReturned(RowId checked, List<LogRow> rows) {
		this.lock.lock();
		try {
			RowId previous = checked;
			for (LogRow row : rows) {
				if (this.anchor.equals(previous) && row.id().index() == previous.index() + 1) {
					apply(row, row.content());
				}
				previous = row.id();
			}
		}
		finally {
			this.lock.unlock();
		}
	}

	/** Tells the listener about the rows that have been applied since the last call. */
	void publish() {
		long bytes = this.unpublishedBytes.getAndSet(0);
		if (bytes != 0) {
			this.listener.published(bytes);
		}
	}

	private @Nullable AppliedRow expected() {
		OwnRow row = this.own;
		return (row != null) ? row.applied : null;
	}

	/**
	 * Applies the rows that the database has.
	 * @return whether the state now includes every row that was committed before this
	 * call
	 * @throws LogStoreException if a statement fails
	 */
	boolean poll() {
		Page page = readPage();
		while (page == Page.MORE) {
			page = readPage();
		}
		return page == Page.LAST;
	}

	/**
	 * Holds the lock for only one page, because a poll does not end while the other
	 * instances write faster than this one reads.
	 */
	private Page readPage() {
		this.lock.lock();
		try {
			if (this.end.hasHappened()) {
				return Page.INCOMPLETE;
			}
			long begun = this.clock.nanoTime();
			this.trouble.attempting();
			Page page = apply(fetch());
			this.trouble.succeeded();
			this.tablesMissing = false;
			if (page == Page.LAST) {
				if (stalenessNanos() > MAX_LAG_NANOS) {
					this.resumedAtNanos = this.clock.nanoTime();
					this.resumed = true;
				}
				this.currentAtNanos = begun;
			}
			return page;
		}
		catch (LogStoreException ex) {
			this.trouble.failed(String.valueOf(ex.getMessage()));
			this.tablesMissing = ex.problem() == LogStoreException.Problem.MISSING_TABLES;
			throw ex;
		}
		finally {
			this.lock.unlock();
			publish();
		}
	}

	/**
	 * After a failover, the connection for polls may still lead to the former primary,
	 * which lacks the rows that this instance has appended since.
	 */
	private List<LogRow> fetch() {
		List<LogRow> rows = this.store.poll(this.anchor.index());
		if (lacksAnchor(rows)) {
			this.store.reconnect();
			return this.store.poll(this.anchor.index());
		}
		return rows;
	}

	private boolean lacksAnchor(List<LogRow> rows) {
		return rows.isEmpty() || !rows.get(0).id().equals(this.anchor);
	}

	private Page apply(List<LogRow> rows) {
		if (lacksAnchor(rows)) {
			this.end.report(Ending.Kind.ANCHOR_MISSING,
					"row %s, which it has applied, is no longer in the table submarine_log"
						.formatted(this.anchor.index()));
			return Page.INCOMPLETE;
		}
		long first = this.anchor.index();
		Map<RowId, ByteString> fetched = Map.of();
		for (int i = 1; i < rows.size(); i++) {
			LogRow row = rows.get(i);
			// MariaDB can show a row before its predecessor.
			boolean follows = row.id().index() == this.anchor.index() + 1;
			ByteString known = knownContent(row);
			if (follows && known == null && !fetched.containsKey(row.id())) {
				fetched = fetchContents(rows.subList(i, rows.size()));
			}
			if (!follows || !apply(row, (known != null) ? known : fetched.get(row.id()))) {
				return (this.anchor.index() != first) ? Page.MORE : Page.INCOMPLETE;
			}
		}
		return (rows.size() > LogStore.POLL_ROWS) ? Page.MORE : Page.LAST;
	}

	private @Nullable ByteString knownContent(LogRow row) {
		OwnRow expected = this.own;
		return (expected != null && expected.tag == row.id().tag()) ? expected.content : row.content();
	}

	/**
	 * Fetches the content of the first row, and of as many further rows as the budget
	 * allows. With a round trip for each row, a distant instance could never catch up
	 * with a writer that is close to the database.
	 */
	private Map<RowId, ByteString> fetchContents(List<LogRow> rows) {
		long first = rows.getFirst().id().index();
		long last = first;
		long bytes = 0;
		for (LogRow row : rows) {
			bytes += row.size();
			if (bytes > LogStore.PAGE_BYTES) {
				break;
			}
			last = (knownContent(row) == null) ? row.id().index() : last;
		}
		Map<RowId, ByteString> contents = this.store.contents(first, last);
		// A long page is no sign of an outage as long as its statements succeed.
		this.trouble.succeeded();
		this.trouble.attempting();
		return contents;
	}

	private boolean apply(LogRow row, @Nullable ByteString bytes) {
		AppliedRow applied = (bytes != null && !this.end.hasHappened()) ? applyContent(row, bytes) : null;
		OwnRow expected = this.own;
		if (expected != null && expected.tag == row.id().tag() && applied != null) {
			expected.applied = applied;
		}
		return applied != null;
	}

	private @Nullable AppliedRow applyContent(LogRow row, ByteString bytes) {
		long index = row.id().index();
		try {
			ClusterState before = this.replica.state();
			RowContent content = withoutLateRow(RowContent.parseFrom(bytes), before);
			Applied applied = ClusterStateMachine.applyRow(before, index, row.timeMillis(), content.getRenewalsList(),
					content.getCommandsList());
			int level = Math.max(content.getFormatLevel(), applied.state().formatLevel());
			if (level > this.formatLevel) {
				this.end.report(Ending.Kind.PERMANENT,
						"the cluster now uses format level %s, which requires a newer release".formatted(level));
				return null;
			}
			applied.faults()
				.forEach((fault) -> logger.error("A command in log row {} failed with an unexpected exception. "
						+ "The command fails in the same way on every instance.", index, fault));
			this.replica.publish(applied.state(), index);
			this.anchor = row.id();
			this.unpublishedBytes.addAndGet(Math.max(1, bytes.size()));
			AppliedRow result = new AppliedRow(row, content, before, applied);
			this.listener.applied(result);
			return result;
		}
		catch (InvalidProtocolBufferException ex) {
			// Skipping the row would give this instance another state than the others.
			this.end.report(Ending.Kind.PERMANENT,
					"row %s of the table submarine_log is corrupt (%s)".formatted(index, ex.getMessage()));
		}
		catch (RuntimeException | Error ex) {
			logger.error("Failed to apply log row {}", index, ex);
			this.end.report(Ending.Kind.STATE_IN_DOUBT, "it failed to apply row %s (%s)".formatted(index, ex));
		}
		return null;
	}

	/**
	 * Returns the content to apply for a row, which is empty if an earlier release has
	 * appended the row after the upgrade. Its writer cannot apply the upgrade, so it
	 * never acknowledges that row.
	 */
	private static RowContent withoutLateRow(RowContent content, ClusterState before) {
		boolean late = content.getFormatLevel() < FormatLevel.REQUIRED && before.formatLevel() >= FormatLevel.REQUIRED;
		return late ? RowContent.getDefaultInstance() : content;
	}

	private enum Page {

		LAST, MORE, INCOMPLETE

	}

	private static final class OwnRow {

		private final long tag;

		private final ByteString content;

		private volatile @Nullable AppliedRow applied;

		OwnRow(long tag, ByteString content) {
			this.tag = tag;
			this.content = content;
		}

	}

	/** Callback for changes of the replica. Implementations must not block. */
	interface Listener {

		/** Called for each row, in order. */
		void applied(AppliedRow row);

		/** Called after one or more rows of the given total size, without a lock. */
		void published(long bytes);

	}

}
