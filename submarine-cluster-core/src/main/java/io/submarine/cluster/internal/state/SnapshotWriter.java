package io.submarine.cluster.internal.state;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.submarine.cluster.internal.protocol.CachedReply;
import io.submarine.cluster.internal.protocol.LeaseRecord;
import io.submarine.cluster.internal.protocol.QuotaCounters;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.SessionRecord;
import io.submarine.cluster.internal.protocol.SnapshotEnd;
import io.submarine.cluster.internal.protocol.SnapshotHead;
import io.submarine.cluster.internal.protocol.SnapshotRecord;

/**
 * Serializes a state as a snapshot. Equal states produce identical bytes. States are
 * immutable, so any thread can write a snapshot while the state machine continues to
 * apply commands.
 * <p>
 * A snapshot consists of a header line with the format version, followed by blocks: <pre>
 * submarine-cluster snapshot 1\n
 * block:   length (4 bytes), CRC32C (4 bytes), then length bytes of records
 * record:  its length as a protobuf varint, then a SnapshotRecord
 * </pre> Numbers are big-endian. The checksum covers the sequence number of the block (8
 * bytes), the block's length and the block's records. A record never spans two blocks.
 * The last record is the end marker, which contains the number of preceding records. No
 * data may follow the end marker.
 */
public final class SnapshotWriter {

	static final String NAME = "submarine-cluster snapshot ";

	static final int VERSION = 1;

	/**
	 * The target size of a block. No further record is added once a block has reached
	 * this size.
	 */
	private static final int BLOCK_BYTES = 64 << 10;

	/**
	 * The records that still have to be written before the change feed items.
	 */
	private final Iterator<SnapshotRecord.Builder> remaining;

	private final RetainedFeed feed;

	private final ByteArrayOutputStream block = new ByteArrayOutputStream(2 * BLOCK_BYTES);

	private long nextPosition;

	private long blocks;

	private long records;

	private boolean ended;

	private SnapshotWriter(ClusterState state) {
		this.remaining = records(state).iterator();
		this.feed = state.feed();
		this.nextPosition = state.feed().start() + 1;
	}

	/**
	 * Writes a complete snapshot in blocks of about 64 KiB. The caller is responsible for
	 * syncing the data to disk.
	 * @param state the state to write
	 * @param out the stream to write to, which is flushed but not closed
	 * @throws IOException if writing to the stream fails
	 */
	public static void write(ClusterState state, OutputStream out) throws IOException {
		out.write(header());
		SnapshotWriter writer = new SnapshotWriter(state);
		while (!writer.ended) {
			out.write(writer.nextBlock());
		}
		out.flush();
	}

	/**
	 * Returns a stream of the same bytes that {@link #write} produces. Each block is
	 * generated on demand as the stream is read.
	 * @param state the state to serialize
	 * @return a stream that does not need to be closed
	 */
	public static InputStream stream(ClusterState state) {
		SnapshotWriter writer = new SnapshotWriter(state);
		return new Chunks((number) -> writer.ended ? null
				: UnsafeByteOperations.unsafeWrap((number == 0) ? header() : writer.nextBlock()));
	}

	private static byte[] header() {
		return (NAME + VERSION + "\n").getBytes(StandardCharsets.US_ASCII);
	}

	static int checksum(long block, byte[] records) {
		CRC32C crc = new CRC32C();
		crc.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(block).putInt(records.length).flip());
		crc.update(records);
		return (int) crc.getValue();
	}

	private static Stream<SnapshotRecord.Builder> records(ClusterState state) {
		Stream<SnapshotRecord.Builder> head = Stream.of(SnapshotRecord.newBuilder()
			.setHead(SnapshotHead.newBuilder()
				.setCluster(state.cluster())
				.setRevision(state.revision())
				.setTimeMillis(state.timeMillis())
				.setWallOffsetMillis(state.wallOffsetMillis())
				.setNextLeaseId(state.nextLeaseId())
				.setLimits(state.limits())
				.setFormatLevel(state.formatLevel())
				.setFeedTrimmedTo(state.feed().trimmedTo())
				.setEndedSessions(state.endedSessionCount())
				.addAllQuotas(counters(state.transients()))
				.addAllIncidents(state.incidents())
				.setHistory(state.history())));
		Stream<SnapshotRecord.Builder> leases = state.leases()
			.entrySet()
			.stream()
			.map((lease) -> SnapshotRecord.newBuilder()
				.setLease(LeaseRecord.newBuilder()
					.setId(lease.getKey())
					.setTtlMillis(lease.getValue().ttlMillis())
					.setReserved(lease.getValue().reserved())
					.setOwner(lease.getValue().owner())
					.setRenewedAt(lease.getValue().renewedAt())
					.setMarked(lease.getValue().marked())));
		Stream<SnapshotRecord.Builder> sessions = state.sessions()
			.entrySet()
			.stream()
			.flatMap((session) -> records(session.getKey(), session.getValue()));
		Stream<SnapshotRecord.Builder> entries = Stream
			.concat(state.entries().values().stream(), state.transients().entries().values().stream())
			.map((entry) -> SnapshotRecord.newBuilder().setEntry(entry));
		Stream<SnapshotRecord.Builder> members = state.statuses()
			.values()
			.stream()
			.map((status) -> SnapshotRecord.newBuilder().setMember(status));
		Stream<SnapshotRecord.Builder> outboxes = state.outboxes()
			.entrySet()
			.stream()
			.map((outbox) -> SnapshotRecord.newBuilder().setOutbox(outbox.getValue().toRecord(outbox.getKey())));
		// Use concat instead of flatMap, whose iterator would buffer all records of one
		// type in memory.
		return Stream.of(leases, sessions, entries, members, state.tasks().records(), outboxes)
			.reduce(head, Stream::concat);
	}

	private static List<QuotaCounters> counters(TransientStore transients) {
		return Quotas.ALL.stream()
			.map((quota) -> QuotaCounters.newBuilder()
				.setQuota(quota)
				.setEvictions(transients.usage(quota).evictions())
				.setRejections(transients.usage(quota).rejections())
				.build())
			.filter((counters) -> counters.getEvictions() != 0 || counters.getRejections() != 0)
			.toList();
	}

	/**
	 * Returns the records for one session. A session whose cached results are too large
	 * for one record is split into several records.
	 */
	private static Stream<SnapshotRecord.Builder> records(long id, Session session) {
		Stream.Builder<SnapshotRecord.Builder> parts = Stream.builder();
		SessionRecord.Builder head = SessionRecord.newBuilder()
			.setId(id)
			.setAcknowledgedBelow(session.acknowledgedBelow());
		SessionRecord.Builder part = head.clone();
		long bytes = 0;
		for (Map.Entry<Long, Reply> result : session.results().entrySet()) {
			if (bytes > BLOCK_BYTES) {
				parts.add(SnapshotRecord.newBuilder().setSession(part));
				part = head.clone();
				bytes = 0;
			}
			part.addReplies(CachedReply.newBuilder().setNumber(result.getKey()).setReply(result.getValue()));
			bytes += result.getValue().getSerializedSize();
		}
		return parts.add(SnapshotRecord.newBuilder().setSession(part)).build();
	}

	private byte[] nextBlock() throws IOException {
		this.block.reset();
		CodedOutputStream out = CodedOutputStream.newInstance(this.block);
		while (!this.ended && out.getTotalBytesWritten() < BLOCK_BYTES) {
			if (this.remaining.hasNext()) {
				out.writeMessageNoTag(this.remaining.next().build());
			}
			else if (this.nextPosition <= this.feed.end()) {
				writeFeedItem(this.nextPosition++, out);
			}
			else {
				out.writeMessageNoTag(
						SnapshotRecord.newBuilder().setEnd(SnapshotEnd.newBuilder().setRecords(this.records)).build());
				this.ended = true;
			}
			this.records++;
		}
		out.flush();
		byte[] content = this.block.toByteArray();
		return ByteBuffer.allocate(2 * Integer.BYTES + content.length)
			.putInt(content.length)
			.putInt(checksum(this.blocks++, content))
			.put(content)
			.array();
	}

	/**
	 * Writes a change feed item as a snapshot record. Most items are already stored in
	 * encoded form, so this method copies their bytes instead of building a
	 * {@code SnapshotRecord}.
	 */
	private void writeFeedItem(long position, CodedOutputStream out) throws IOException {
		FeedBlock items = this.feed.block(position);
		int slot = (int) (position % FeedBlock.SLOTS);
		int size = items.size(slot);
		int field = SnapshotRecord.FEED_ITEM_FIELD_NUMBER;
		out.writeUInt32NoTag(CodedOutputStream.computeUInt32Size(field, size) + size);
		out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
		out.writeUInt32NoTag(size);
		items.write(slot, out);
	}

}
