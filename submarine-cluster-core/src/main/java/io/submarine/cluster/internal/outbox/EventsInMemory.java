package io.submarine.cluster.internal.outbox;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Publish;
import org.jspecify.annotations.Nullable;

/**
 * An outbox for events whose rows exist only in this process. Thread-safe.
 */
public final class EventsInMemory implements Rows {

	/** Differs from the name of every table's outbox, which contains colons. */
	private static final String NAME = "memory";

	private final Outbox outbox;

	@GuardedBy("this")
	private final TreeMap<Long, Row> rows = new TreeMap<>();

	@GuardedBy("this")
	private final Map<Long, Row> byId = new HashMap<>();

	@GuardedBy("this")
	private long lastSeq;

	EventsInMemory(Outbox.Context context) {
		this.outbox = new Outbox(context, NAME, this);
	}

	/**
	 * Adds an event, which is retried until it has been sent.
	 * @return a future that fails if a shutdown ends the retries
	 */
	public CompletableFuture<Boolean> add(Publish event) {
		ByteString content = Operation.newBuilder().setPublish(event).build().toByteString();
		Row row;
		synchronized (this) {
			row = this.outbox.keys.event().withContent(++this.lastSeq, content);
			this.rows.put(row.seq(), row);
			this.byId.put(row.id(), row);
		}
		return this.outbox.committed(List.of(row.withoutContent(row.seq())));
	}

	/** Sends the waiting events for up to five seconds. */
	public void flush() {
		if (last(RowKeys.EVENT) > 0) {
			this.outbox.flush();
		}
	}

	@Override
	public List<Row> withKeys(Set<Long> tasks, Set<Long> groups, long after, long last, int limit) {
		return ofKind(RowKeys.EVENT, after, last, limit);
	}

	@Override
	public List<String> kinds() {
		return List.of(RowKeys.EVENT);
	}

	@Override
	public synchronized long last(String kind) {
		return kind.equals(RowKeys.EVENT) ? this.lastSeq : 0;
	}

	@Override
	public synchronized List<Row> ofKind(String kind, long after, long last, int limit) {
		return this.rows.subMap(after, false, last, true).values().stream().limit(limit).toList();
	}

	@Override
	public synchronized @Nullable ByteString content(long id) {
		Row row = this.byId.get(id);
		return (row != null) ? row.content() : null;
	}

	@Override
	public synchronized boolean delete(List<Long> ids) {
		for (long id : ids) {
			Row row = this.byId.remove(id);
			if (row != null) {
				this.rows.remove(row.seq());
			}
		}
		return true;
	}

}
