package io.submarine.cluster.internal.sqllog;

import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The log and the snapshots of one cluster in a database. Every statement commits on its
 * own and is conditional, so a statement that arrives late or twice does no harm.
 * <p>
 * Implementations are thread-safe. Three threads can use a store at the same time without
 * waiting for each other. One calls {@link #append}, {@link #newestRow} and
 * {@link #announce}, one calls {@link #poll} and {@link #contents}, and one calls the
 * remaining methods. Every method ends within a timeout, and throws
 * {@link LogStoreException} if it fails. A later call reconnects.
 */
public interface LogStore extends AutoCloseable {

	/** The maximum number of rows that a poll returns after its anchor. */
	int POLL_ROWS = 500;

	/**
	 * The budget for the content in one response, which must arrive within the timeout of
	 * a statement. Only a single row can be larger.
	 */
	int PAGE_BYTES = 2 << 20;

	/** The maximum size of a snapshot's chunk. */
	int CHUNK_BYTES = 512 * 1024;

	/**
	 * Creates the tables if they are missing and the settings allow it, checks them, and
	 * inserts the cluster's head row if it is missing.
	 */
	void prepare();

	/**
	 * Appends a row, provided that the anchor exists and that no row of this writer
	 * follows the anchor. A row whose append has failed may stay hidden from polls until
	 * a later append succeeds, or until this writer retries.
	 * @param anchor the last row that the caller has applied
	 * @param tag a random number that is new for every call
	 * @param announce whether to {@link #announce} the row in the same round trip
	 * @return the outcome, which is unchanged if a condition did not hold or a race was
	 * lost
	 */
	Written append(RowId anchor, long tag, long writer, ByteString content, boolean announce);

	/** Appends a row without announcing it. */
	default Written append(RowId anchor, long tag, long writer, ByteString content) {
		return append(anchor, tag, writer, content, false);
	}

	/**
	 * Returns the rows from the anchor's index up to {@link #POLL_ROWS} indexes after it,
	 * in order. The result lacks the anchor if that row no longer exists, and it can skip
	 * a row that is not visible yet. It omits the content of large rows, so that it stays
	 * within {@link #PAGE_BYTES}. It contains no row that a crash of the database can
	 * remove. A replica causes an exception.
	 */
	List<LogRow> poll(long anchorIndex);

	/** Returns the content of the existing rows in an inclusive range of indexes. */
	Map<RowId, ByteString> contents(long firstIndex, long lastIndex);

	/**
	 * Returns the last row of the log, or {@code null} if the anchor no longer exists.
	 */
	@Nullable RowId newestRow(RowId anchor);

	/** Returns the lowest index in the log, or 0 if the cluster has no log. */
	long firstIndex();

	/** Returns the seals whose log rows exist, newest first. */
	List<Seal> seals();

	/** Stores a part of the snapshot at the given row. Chunks are numbered from 0. */
	void writeChunk(RowId row, int chunk, ByteString content);

	/** Returns a part of a snapshot, or {@code null} if there is no such chunk. */
	@Nullable ByteString readChunk(RowId row, int chunk);

	/**
	 * Marks the snapshot at the given row as complete, provided that all of its chunks
	 * are stored.
	 * @return whether the seal was inserted
	 */
	boolean seal(RowId row, int chunks);

	/**
	 * Inserts row 1 without content, provided that the snapshot for index 1 and this tag
	 * is sealed and that the cluster has no log.
	 * @return whether the row was inserted
	 */
	boolean create(long tag, long writer);

	/**
	 * Deletes the log rows and the snapshots below the given row in bounded steps. Each
	 * step deletes nothing unless the row exists and its snapshot is sealed.
	 */
	void deleteBelow(RowId sealed);

	/**
	 * Tells the other instances that the log has reached the given index. Does nothing if
	 * the database cannot deliver notifications.
	 */
	void announce(long writer, long index);

	/**
	 * Reports each index that another writer announces, if the database can deliver
	 * notifications. Returns immediately, and notifications can be lost.
	 * @param writer the writer whose notifications are ignored
	 * @param onAnnounced a callback that does not block
	 */
	void listen(long writer, LongConsumer onAnnounced);

	/** Returns whether notifications are being received. Never blocks. */
	default boolean isListening() {
		return false;
	}

	/** Replaces the connections, which may lead to a former primary. */
	default void reconnect() {
	}

	/** Releases all connections and threads. A later call of another method reopens. */
	@Override
	void close();

}
