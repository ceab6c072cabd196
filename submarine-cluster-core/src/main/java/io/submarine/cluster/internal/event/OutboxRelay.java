package io.submarine.cluster.internal.event;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Sends the rows of one {@link Outbox.Kind} to the cluster, each exactly once, although
 * all instances relay the same rows and can crash at any step. Thread-safe.
 * <p>
 * The cluster transaction that sends a batch also writes the <i>receipt</i>, an entry
 * with the IDs of the rows that were sent but may still exist. The transaction is
 * conditional on the receipt's revision, so only one of two competing relays succeeds.
 */
public final class OutboxRelay {

	private static final Logger logger = Loggers.get(OutboxRelay.class);

	/** Stays below the limit on the operations of a cluster transaction. */
	static final int MAX_ROWS = 100;

	/** The rejections that can be caused by a row, and that a retry would not resolve. */
	static final Set<Reason> INVALID = EnumSet.of(Reason.INVALID_REQUEST, Reason.LIMIT_EXCEEDED,
			Reason.MEMBER_NOT_FOUND);

	private final ClusterClient client;

	private final String key;

	private final Duration timeout;

	private final ReentrantLock lock = new ReentrantLock(true);

	private final AtomicLong startedPasses = new AtomicLong();

	/** The number of the last pass that left no rows behind. */
	@GuardedBy("lock")
	private long completedPass;

	OutboxRelay(ClusterClient client, String name, Duration timeout) {
		this.client = client;
		this.key = Keys.OUTBOX_RECEIPTS + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
		this.timeout = timeout;
	}

	/**
	 * Sends the rows that were committed before this call. Concurrent callers share
	 * batches.
	 * @return {@code false} if rows may remain because the operation timeout has expired
	 * @throws io.submarine.cluster.ClusterException if the cluster is unavailable
	 */
	public boolean relay(Rows rows) throws SQLException, InterruptedException {
		long earlierPasses = this.startedPasses.get();
		long deadline = now() + this.timeout.toNanos();
		if (!this.lock.tryLock(this.timeout.toNanos(), TimeUnit.NANOSECONDS)) {
			return false;
		}
		try {
			if (this.completedPass <= earlierPasses) {
				long pass = this.startedPasses.incrementAndGet();
				if (!sendAll(rows, deadline)) {
					return false;
				}
				this.completedPass = pass;
			}
			return true;
		}
		finally {
			this.lock.unlock();
		}
	}

	private boolean sendAll(Rows rows, long deadline) throws SQLException {
		List<Long> awaited = List.of();
		while (deadline - now() > 0) {
			// The receipt must be read first. Otherwise, another relay could send and
			// delete the selected rows, and replace its receipt, without a conflict.
			Entry receipt = readReceipt(deadline);
			List<Long> recorded = decode(receipt.getValue());
			List<Long> sent = recorded.isEmpty() ? recorded : rows.existing(recorded);
			Page page = rows.oldest(MAX_ROWS);
			List<Row> unsent = page.rows().stream().filter((row) -> !recorded.contains(row.id())).toList();
			boolean last = page.complete() && sent.size() + unsent.size() <= MAX_ROWS;
			unsent = unsent.subList(0, Math.min(unsent.size(), Math.max(0, MAX_ROWS - sent.size())));
			// After a conflict, the winner has usually sent the awaited rows. Competing
			// for newer rows could keep this caller here until the timeout.
			if (last && (awaited.isEmpty() ? sent.isEmpty() && unsent.isEmpty()
					: Collections.disjoint(awaited, ids(unsent)))) {
				return true;
			}
			List<Long> confirmed = send(receipt.getModRevision(), sent, unsent, deadline);
			if (!confirmed.isEmpty()) {
				rows.delete(confirmed);
			}
			if (last && confirmed.size() == sent.size() + unsent.size()) {
				return true;
			}
			awaited = (last && confirmed.isEmpty()) ? ids(unsent) : List.of();
		}
		return false;
	}

	/**
	 * Sends the first rows, or all of them, and returns the IDs that may now be deleted.
	 * A receipt that was only read allows no deletion, because a failover of the log's
	 * database can still lose that receipt together with its operations.
	 */
	private List<Long> send(long revision, List<Long> sent, List<Row> unsent, long deadline) {
		List<Long> receipt = Stream.concat(sent.stream(), ids(unsent).stream()).toList();
		List<Operation> operations = new ArrayList<>();
		try {
			for (Row row : unsent) {
				operations.add(Operation.parseFrom(row.content()));
			}
			return commit(revision, receipt, operations, deadline) ? receipt : List.of();
		}
		catch (InvalidProtocolBufferException | NotAppliedException ex) {
			if (unsent.isEmpty()
					|| (ex instanceof NotAppliedException rejected && !INVALID.contains(rejected.reason()))) {
				throw (NotAppliedException) ex;
			}
			if (unsent.size() > 1) {
				return send(revision, sent, unsent.subList(0, unsent.size() / 2), deadline);
			}
			// Recording the row without its operation proves that the row caused the
			// rejection, and that no other relay has sent it.
			boolean noReceiver = ex instanceof NotAppliedException rejected
					&& rejected.reason() == Reason.MEMBER_NOT_FOUND;
			if (!commit(revision, receipt, noReceiver ? List.of() : PublisherMarker.reportGap(), deadline)) {
				return List.of();
			}
			Event event = operations.isEmpty() ? Event.getDefaultInstance() : operations.get(0).getPublish().getEvent();
			logger.error(
					"Failed to publish event '{}' ({}) from row {} of submarine_outbox. Its database transaction remains "
							+ "committed, but the row is deleted so that it does not block later events. Cause: {}",
					event.getType(), event.getId(), unsent.get(0).id(), ex.getMessage());
			return receipt;
		}
	}

	/**
	 * Blocks until the cluster has answered a read.
	 * @throws io.submarine.cluster.ClusterException if the cluster is unavailable
	 */
	public void awaitCluster() {
		readReceipt(now() + this.timeout.toNanos());
	}

	private Entry readReceipt(long deadline) {
		String what = "read the receipt of the outbox";
		Query query = Query.newBuilder().setGet(Get.newBuilder().setKey(this.key)).build();
		return ReplyReader.ofRead(what, this.client.query(what, query, remaining(deadline)), Function.identity())
			.await()
			.getGet()
			.getEntry();
	}

	private boolean commit(long revision, List<Long> receipt, List<Operation> operations, long deadline) {
		ByteBuffer value = ByteBuffer.allocate(receipt.size() * Long.BYTES);
		receipt.forEach(value::putLong);
		Transaction.Builder transaction = Transaction.newBuilder()
			.addCompare(
					Compare.newBuilder().setKey(this.key).setRelation(Compare.Relation.EQUAL).setModRevision(revision))
			.addAllSuccess(operations)
			.addSuccess(Operation.newBuilder()
				.setPut(Put.newBuilder().setKey(this.key).setValue(ByteString.copyFrom(value.flip()))));
		Command command = Command.newBuilder().setTransaction(transaction).setReservedKeys(true).build();
		String what = "relay the outbox";
		return ReplyReader.ofWrite(what, this.client.write(what, command, remaining(deadline)), Function.identity())
			.await()
			.getTransaction()
			.getSucceeded();
	}

	private static List<Long> decode(ByteString receipt) {
		List<Long> ids = new ArrayList<>();
		ByteBuffer value = receipt.asReadOnlyByteBuffer();
		while (value.remaining() >= Long.BYTES) {
			ids.add(value.getLong());
		}
		return ids;
	}

	private static List<Long> ids(List<Row> rows) {
		return rows.stream().map(Row::id).toList();
	}

	private Duration remaining(long deadline) {
		return Duration.ofMillis(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - now())));
	}

	private long now() {
		return this.client.scheduler().clock().nanoTime();
	}

	/**
	 * The stored rows of one name and kind. Each call must see all rows that were
	 * committed before the call, and no uncommitted rows.
	 */
	public interface Rows {

		List<Long> existing(List<Long> ids) throws SQLException;

		/**
		 * Returns the oldest rows. May return fewer rows than exist to limit their size,
		 * but returns at least one.
		 */
		Page oldest(int limit) throws SQLException;

		void delete(List<Long> ids) throws SQLException;

	}

	/**
	 * Rows in the order of their insertion.
	 *
	 * @param rows the rows
	 * @param complete whether no further rows exist
	 */
	public record Page(List<Row> rows, boolean complete) {
	}

	/**
	 * A row of the outbox.
	 *
	 * @param id a random ID that is never reused
	 * @param content a serialized {@link Operation}
	 */
	public record Row(long id, ByteString content) {
	}

}
