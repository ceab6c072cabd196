package io.submarine.cluster.internal.sqllog;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.sqllog.LogStoreException.Problem;

/**
 * The tables of one cluster in memory, with the faults of a real database. Statements
 * take no time unless a test blocks them. This class is not thread-safe.
 */
public final class InMemoryDatabase {

	private final LongSupplier clock;

	private final List<Runnable> lateStatements = new ArrayList<>();

	private Tables tables = new Tables();

	/** What survives a failover, or {@code null} while all commits are confirmed. */
	private @Nullable Tables standby;

	private Predicate<ByteString> standbyTrigger = (content) -> false;

	private long clockOffset;

	private boolean down;

	public InMemoryDatabase(LongSupplier clock) {
		this.clock = clock;
	}

	public Store connect() {
		return new Store();
	}

	public void setDown(boolean down) {
		this.down = down;
	}

	public boolean confirmsCommits() {
		return !this.down && this.standby == null;
	}

	public void stepClock(Duration step) {
		this.clockOffset += step.toMillis();
	}

	/** From now on, changes become visible, but their commits are not confirmed. */
	public void loseStandby() {
		if (this.standby == null) {
			this.standby = backup();
		}
	}

	/** Calls {@link #loseStandby} before the first append whose content matches. */
	public void loseStandbyAt(Predicate<ByteString> content) {
		this.standbyTrigger = content;
	}

	/** Makes the unconfirmed changes durable. */
	public void regainStandby() {
		this.standby = null;
		this.standbyTrigger = (content) -> false;
	}

	/** Loses the unconfirmed changes. */
	public void failOver() {
		if (this.standby != null) {
			this.tables = this.standby;
		}
		regainStandby();
	}

	/** Loses the rows that no commit has flushed, which only their writers have seen. */
	public void crash() {
		this.tables.log.tailMap(this.tables.confirmed, false).clear();
	}

	public Tables backup() {
		return this.tables.copy();
	}

	public void restore(Tables backup) {
		this.tables = backup.copy();
		regainStandby();
	}

	/** Executes the appends that {@link Store#delayNextAppend} has held back. */
	public void deliverLateStatements() {
		this.lateStatements.forEach(Runnable::run);
		this.lateStatements.clear();
	}

	public void dropRows() {
		this.tables.log.clear();
		this.tables.confirmed = 1;
	}

	public void corruptRow(long index) {
		this.tables.log.computeIfPresent(index, (key, row) -> new LogRow(row.id(), row.writer(), row.timeMillis(),
				ByteString.copyFrom(new byte[] { -1 })));
	}

	public void corruptSnapshot(RowId row) {
		this.tables.chunks.computeIfPresent(new Chunk(row, 0), (key, bytes) -> bytes.substring(0, bytes.size() / 2));
	}

	public long firstIndex() {
		return this.tables.firstIndex();
	}

	public LogRow lastRow() {
		return this.tables.log.lastEntry().getValue();
	}

	public List<Seal> seals() {
		return this.tables.seals();
	}

	private boolean insert(RowId anchor, long tag, long writer, ByteString content) {
		if (!this.tables.contains(anchor) || this.tables.log.tailMap(anchor.index(), false)
			.values()
			.stream()
			.anyMatch((row) -> row.writer() == writer)) {
			return false;
		}
		if (this.standbyTrigger.test(content)) {
			loseStandby();
		}
		add(new RowId(this.tables.log.lastKey() + 1, tag), writer, content);
		return true;
	}

	/** Runs the second transaction of an append, and returns whether it changed a row. */
	private boolean confirm(RowId anchor, long writer) {
		long last = this.tables.log.tailMap(anchor.index(), false)
			.values()
			.stream()
			.filter((row) -> row.writer() == writer)
			.mapToLong((row) -> row.id().index())
			.max()
			.orElse(0);
		this.tables.confirmed = Math.max(this.tables.confirmed, last);
		return last != 0;
	}

	private void add(RowId id, long writer, ByteString content) {
		this.tables.log.put(id.index(), new LogRow(id, writer, this.clock.getAsLong() + this.clockOffset, content));
	}

	private static LogStoreException failure(String message, boolean mayHaveCommitted) {
		return new LogStoreException(Problem.UNAVAILABLE, message, mayHaveCommitted, null);
	}

	private record Chunk(RowId row, int number) {
	}

	/** The content of the database at one time. */
	public static final class Tables {

		private final NavigableMap<Long, LogRow> log = new TreeMap<>();

		private final Map<Chunk, ByteString> chunks = new HashMap<>();

		private final Set<RowId> sealed = new HashSet<>();

		/** The last row that polls return. */
		private long confirmed = 1;

		private Tables copy() {
			Tables copy = new Tables();
			copy.confirmed = this.confirmed;
			copy.log.putAll(this.log);
			copy.chunks.putAll(this.chunks);
			copy.sealed.addAll(this.sealed);
			return copy;
		}

		private boolean contains(RowId id) {
			LogRow row = this.log.get(id.index());
			return row != null && row.id().equals(id);
		}

		private long firstIndex() {
			return this.log.isEmpty() ? 0 : this.log.firstKey();
		}

		private List<Seal> seals() {
			return this.sealed.stream()
				.filter(this::contains)
				.sorted((first, second) -> Long.compare(second.index(), first.index()))
				.map((id) -> new Seal(id, this.log.get(id.index()).timeMillis()))
				.toList();
		}

	}

	/** The connections of one instance, with the faults that affect only them. */
	public final class Store implements LogStore {

		private boolean disconnected;

		private boolean losesResponse;

		private boolean delaysAppend;

		private boolean diesBeforeConfirming;

		private boolean hidesRow;

		private boolean deletesNothing;

		private @Nullable Tables formerPrimary;

		private @Nullable Runnable beforeCreation;

		private boolean reportsRows;

		private @Nullable Tables staleReads;

		private @Nullable Runnable duringAppend;

		private @Nullable Runnable nextCatchUp;

		private @Nullable Runnable dueCatchUp;

		private boolean behind;

		private final List<Integer> fetchedBytes = new ArrayList<>();

		private long chunksRead;

		private long polls;

		private long announcements;

		private long separateAnnouncements;

		private long appends;

		private LongConsumer onAnnounced = (index) -> {
		};

		public void setDisconnected(boolean disconnected) {
			this.disconnected = disconnected;
		}

		public void loseNextResponse() {
			this.losesResponse = true;
		}

		public void delayNextAppend() {
			this.delaysAppend = true;
		}

		/** Ends the session of the next append between its two transactions. */
		public void dieBeforeNextConfirmation() {
			this.diesBeforeConfirming = true;
		}

		/** Omits a row from the next poll that also returns that row's successor. */
		public void showNextRowsOutOfOrder() {
			this.hidesRow = true;
		}

		public void denyDeletions() {
			this.deletesNothing = true;
		}

		/** Answers queries with the present data from now on, and confirms no change. */
		public void stayWithFormerPrimary() {
			if (this.formerPrimary == null) {
				this.formerPrimary = backup();
			}
		}

		public void leaveFormerPrimary() {
			this.formerPrimary = null;
		}

		/** Runs an action between the upload of the first snapshot and the first row. */
		public void beforeCreation(Runnable action) {
			this.beforeCreation = action;
		}

		/** Makes every append return rows, as PostgreSQL does. */
		public void reportRows() {
			this.reportsRows = true;
		}

		/** Answers polls with the present data until the connections are replaced. */
		public void pollFormerPrimary() {
			this.staleReads = backup();
		}

		/** Blocks the next append for as long as the action advances the time. */
		public void duringNextAppend(Runnable action) {
			this.duringAppend = action;
		}

		/**
		 * Blocks the poll for the next appended row for as long as the action advances
		 * the time. Meanwhile, the instance reads no rows, like one that is far behind.
		 */
		public void duringNextCatchUp(Runnable action) {
			this.nextCatchUp = action;
		}

		/** Returns the size of each response to {@link #contents}. */
		public List<Integer> fetchedBytes() {
			return this.fetchedBytes;
		}

		public void deliverNotification() {
			this.onAnnounced.accept(InMemoryDatabase.this.tables.confirmed);
		}

		public long polls() {
			return this.polls;
		}

		public long announcements() {
			return this.announcements;
		}

		/** Counts the appends, the polls and the notifications without an append. */
		public long roundTrips() {
			return this.appends + this.polls + this.separateAnnouncements;
		}

		public long appends() {
			return this.appends;
		}

		public long chunksRead() {
			return this.chunksRead;
		}

		private Tables read() {
			if (InMemoryDatabase.this.down || this.disconnected) {
				throw failure("The database is down.", false);
			}
			return (this.formerPrimary != null) ? this.formerPrimary : InMemoryDatabase.this.tables;
		}

		private boolean write(Predicate<Tables> statement) {
			Tables current = read();
			if (this.formerPrimary != null) {
				throw failure("The statement has timed out.", true);
			}
			boolean changed = statement.test(current);
			if (changed && (this.losesResponse || InMemoryDatabase.this.standby != null)) {
				this.losesResponse = false;
				throw failure("The commit was not confirmed.", true);
			}
			return changed;
		}

		@Override
		public void prepare() {
		}

		@Override
		public Written append(RowId anchor, long tag, long writer, ByteString content, boolean announce) {
			this.appends++;
			Runnable block = this.duringAppend;
			this.duringAppend = null;
			if (block != null) {
				block.run();
			}
			boolean inserted = write((current) -> {
				if (this.delaysAppend) {
					this.delaysAppend = false;
					InMemoryDatabase.this.lateStatements.add(() -> {
						insert(anchor, tag, writer, content);
						confirm(anchor, writer);
					});
					throw failure("The statement has timed out.", true);
				}
				boolean added = insert(anchor, tag, writer, content);
				if (this.diesBeforeConfirming) {
					this.diesBeforeConfirming = false;
					throw failure("The connection has been closed.", true);
				}
				return confirm(anchor, writer) && added;
			});
			this.announcements += (inserted && announce) ? 1 : 0;
			if (inserted && this.nextCatchUp != null) {
				this.dueCatchUp = this.nextCatchUp;
				this.nextCatchUp = null;
				return new Written(true);
			}
			// Only some databases return rows, and the random tag chooses the kind.
			if (!inserted || !(this.reportsRows || tag % 2 == 0)) {
				return new Written(inserted);
			}
			return new Written(true,
					read().log.tailMap(anchor.index(), false)
						.values()
						.stream()
						.filter((row) -> row.id().tag() == tag || row.size() <= PAGE_BYTES / POLL_ROWS)
						.toList());
		}

		@Override
		public void reconnect() {
			this.staleReads = null;
		}

		@Override
		public List<LogRow> poll(long anchorIndex) {
			this.polls++;
			Runnable block = this.dueCatchUp;
			this.dueCatchUp = null;
			if (block != null) {
				this.behind = true;
				block.run();
				this.behind = false;
			}
			Tables source = (this.staleReads != null) ? this.staleReads : read();
			List<LogRow> rows = new ArrayList<>();
			if (this.behind) {
				// The missing successor tells the follower that the poll is incomplete.
				rows.addAll(source.log.subMap(anchorIndex, anchorIndex + 1).values());
				rows.add(new LogRow(new RowId(anchorIndex + 2, 0), 0, 0, null, 0));
				return rows;
			}
			long last = Math.clamp(source.confirmed, anchorIndex, anchorIndex + POLL_ROWS);
			for (LogRow row : source.log.subMap(anchorIndex, true, last, true).values()) {
				boolean omitted = row.id().index() == anchorIndex || row.size() > PAGE_BYTES / POLL_ROWS;
				rows.add(omitted ? new LogRow(row.id(), row.writer(), row.timeMillis(), null, row.size()) : row);
			}
			if (this.hidesRow && rows.size() > 2) {
				this.hidesRow = false;
				rows.remove(rows.size() - 2);
			}
			return rows;
		}

		@Override
		public Map<RowId, ByteString> contents(long firstIndex, long lastIndex) {
			Collection<LogRow> rows = read().log.subMap(firstIndex, true, lastIndex, true).values();
			this.fetchedBytes.add(rows.stream().mapToInt(LogRow::size).sum());
			return rows.stream().collect(Collectors.toMap(LogRow::id, LogRow::content));
		}

		@Override
		public @Nullable RowId newestRow(RowId anchor) {
			return read().contains(anchor) ? read().log.lastEntry().getValue().id() : null;
		}

		@Override
		public long firstIndex() {
			return read().firstIndex();
		}

		@Override
		public List<Seal> seals() {
			return read().seals();
		}

		@Override
		public void writeChunk(RowId row, int chunk, ByteString content) {
			write((current) -> current.chunks.putIfAbsent(new Chunk(row, chunk), content) == null);
		}

		@Override
		public @Nullable ByteString readChunk(RowId row, int chunk) {
			this.chunksRead++;
			return read().chunks.get(new Chunk(row, chunk));
		}

		@Override
		public boolean seal(RowId row, int chunks) {
			return write((current) -> current.chunks.keySet()
				.stream()
				.filter((key) -> key.row().equals(row))
				.count() == chunks && current.sealed.add(row));
		}

		@Override
		public boolean create(long tag, long writer) {
			if (this.beforeCreation != null) {
				this.beforeCreation.run();
			}
			return write((current) -> {
				RowId first = new RowId(1, tag);
				boolean creates = current.log.isEmpty() && current.sealed.contains(first);
				if (creates) {
					add(first, writer, ByteString.EMPTY);
				}
				return creates;
			});
		}

		@Override
		public void deleteBelow(RowId sealed) {
			if (this.deletesNothing) {
				throw new LogStoreException(Problem.MISCONFIGURED, "The user may not delete rows.", false, null);
			}
			write((current) -> {
				boolean valid = current.contains(sealed) && current.sealed.contains(sealed);
				if (valid) {
					current.log.headMap(sealed.index()).clear();
					current.chunks.keySet().removeIf((key) -> key.row().index() < sealed.index());
					current.sealed.removeIf((row) -> row.index() < sealed.index());
				}
				return valid;
			});
		}

		@Override
		public void announce(long writer, long index) {
			read();
			this.announcements++;
			this.separateAnnouncements++;
		}

		@Override
		public void listen(long writer, LongConsumer callback) {
			this.onAnnounced = callback;
		}

		@Override
		public void close() {
		}

	}

}
