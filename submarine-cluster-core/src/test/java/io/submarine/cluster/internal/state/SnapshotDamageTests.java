package io.submarine.cluster.internal.state;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;

import io.submarine.cluster.internal.protocol.CachedReply;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.LeaseRecord;
import io.submarine.cluster.internal.protocol.MemberStatus;
import io.submarine.cluster.internal.protocol.SessionRecord;
import io.submarine.cluster.internal.protocol.SnapshotEnd;
import io.submarine.cluster.internal.protocol.SnapshotHead;
import io.submarine.cluster.internal.protocol.SnapshotRecord;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that a snapshot is rejected if it was corrupted by a failing disk, an interrupted
 * copy or a bug in the writer.
 */
class SnapshotDamageTests {

	private static final SnapshotRecord.Builder HEAD = SnapshotRecord.newBuilder()
		.setHead(SnapshotHead.newBuilder().setCluster("test").setNextLeaseId(3).setFormatLevel(1));

	private final byte[] sound = Snapshots.of(SnapshotTests.small());

	private static void assertRefused(byte[] snapshot, String what) {
		assertThatExceptionOfType(SnapshotFormatException.class).as(what)
			.isThrownBy(() -> Snapshots.read(snapshot, "test"))
			.satisfies((ex) -> assertThat(ex.getMessage()).isNotEmpty());
		assertThatExceptionOfType(SnapshotFormatException.class).as(what).isThrownBy(() -> verify(snapshot));
	}

	private static void verify(byte[] snapshot) throws IOException {
		SnapshotReader.verify(new ByteArrayInputStream(snapshot), "test", FormatLevel.NEWEST);
	}

	@Test
	void verificationAcceptsASoundSnapshotAndFindsMissingReferences() throws IOException {
		verify(this.sound);
		assertRefused(
				Snapshots.file(block(0, HEAD,
						SnapshotRecord.newBuilder().setEntry(Entry.newBuilder().setKey("a").setLeaseId(1)), end(2))),
				"lease");
		assertRefused(Snapshots.file(block(0, HEAD, member(), end(2))), "member");
		assertRefused(Snapshots.file(block(0, HEAD, item(2), item(2), end(3))), "order of the feed");
		assertRefused(Snapshots.file(block(0, HEAD, item(1), end(2))), "end of the feed");
	}

	@Test
	void snapshotWithAnyBitFlippedIsRejected() {
		for (int i = 0; i < this.sound.length * 8; i++) {
			byte[] damaged = this.sound.clone();
			damaged[i / 8] ^= (byte) (1 << (i % 8));
			assertRefused(damaged, "bit " + i);
		}
	}

	@Test
	void snapshotWithAnyByteZeroedIsRejected() {
		for (int i = 0; i < this.sound.length; i++) {
			if (this.sound[i] != 0) {
				byte[] damaged = this.sound.clone();
				damaged[i] = 0;
				assertRefused(damaged, "byte " + i);
			}
		}
	}

	@Test
	void snapshotTruncatedAtAnyOffsetIsRejected() {
		for (int length = 0; length < this.sound.length; length++) {
			assertRefused(Arrays.copyOf(this.sound, length), "length " + length);
		}
	}

	@Test
	void snapshotWithTrailingBytesIsRejected() {
		for (int extra = 1; extra < 20; extra++) {
			assertRefused(Arrays.copyOf(this.sound, this.sound.length + extra), extra + " zeros more");
		}
		byte[] twice = Arrays.copyOf(this.sound, this.sound.length * 2);
		System.arraycopy(this.sound, 0, twice, this.sound.length, this.sound.length);
		assertRefused(twice, "twice");
	}

	@Test
	void snapshotWithReorderedMissingOrDuplicateBlocksIsRejected() throws IOException {
		byte[] first = block(0, HEAD);
		byte[] second = block(1, entry("a"));
		byte[] end = block(2, end(2));
		assertThat(Snapshots.read(Snapshots.file(first, second, end), "test").entryCount()).isEqualTo(1);
		assertRefused(Snapshots.file(first, end, second), "exchanged");
		assertRefused(Snapshots.file(first, end), "one left out");
		assertRefused(Snapshots.file(first, second, second, end), "one twice");
	}

	@Test
	void blockLengthBeyondTheEndOfTheFileIsReportedAsTruncation() {
		byte[] damaged = this.sound.clone();
		int length = "submarine-cluster snapshot 1\n".length();
		damaged[length] = 0x7f;
		assertThatExceptionOfType(SnapshotFormatException.class).isThrownBy(() -> Snapshots.read(damaged, "test"))
			.withMessageContaining("is corrupt: block 0 is truncated");
	}

	@Test
	void inconsistentRecordsAreRejectedEvenIfTheirChecksumsMatch() throws IOException {
		assertDamaged("the header record must be the first record and must appear only once", entry("a"), HEAD, end(2));
		assertDamaged("the header record must be the first record and must appear only once", HEAD, HEAD, end(2));
		assertDamaged("the key of the entry with revision 0 appears more than once", HEAD, entry("a"), entry("a"),
				end(3));
		assertDamaged("the entry with revision 0 is attached to a lease that does not exist", HEAD,
				SnapshotRecord.newBuilder().setEntry(Entry.newBuilder().setKey("a").setLeaseId(1)), end(2));
		assertDamaged("lease 1 appears more than once", HEAD, lease(1), lease(1), end(3));
		assertDamaged("a lease has an ID that the cluster had not assigned yet", HEAD, lease(3), end(2));
		assertDamaged("session 1 has no corresponding lease", HEAD,
				SnapshotRecord.newBuilder().setSession(SessionRecord.newBuilder().setId(1)), end(2));
		CachedReply cached = CachedReply.newBuilder().setNumber(1).build();
		assertDamaged("the cached result of request 1 appears more than once", HEAD, lease(1),
				SnapshotRecord.newBuilder()
					.setSession(SessionRecord.newBuilder().setId(1).addReplies(cached).addReplies(cached)),
				end(3));
		assertDamaged("the status of member 'm' has no corresponding entry", HEAD, member(), end(2));
		assertDamaged("the status of member 'm' appears more than once", HEAD, entry("m"), member(), member(), end(4));
		assertDamaged("revision 2 follows revision 2 in the change feed", HEAD, item(2), item(2), end(3));
		assertDamaged(
				"the change feed ends at revision 1, but must end with a complete batch at the snapshot's revision 0",
				HEAD, item(1), end(2));
		assertDamaged("the end marker expects 5 records, but the file contains 1", HEAD, end(5));
		assertDamaged("the file contains records after the end marker", HEAD, end(1), entry("a"));
		assertDamaged("the file is truncated before the end marker", HEAD, entry("a"));
	}

	@Test
	void unknownRecordTypeIsRejectedAsWrittenByANewerRelease() throws IOException {
		byte[] snapshot = Snapshots.file(block(0, HEAD, SnapshotRecord.newBuilder(), end(2)));
		assertThatExceptionOfType(SnapshotFormatException.class).isThrownBy(() -> Snapshots.read(snapshot, "test"))
			.withMessageContaining("written by a newer release");
	}

	@Test
	void unparsableRecordIsRejectedAsCorrupt() throws IOException {
		byte[] payload = { 3, 8, 8, 8 };
		byte[] snapshot = Snapshots.file(Snapshots.framed(0, payload));
		assertThatExceptionOfType(SnapshotFormatException.class).isThrownBy(() -> Snapshots.read(snapshot, "test"))
			.withMessageContaining("is corrupt: block 0 contains a record that cannot be parsed");
	}

	private static void assertDamaged(String message, SnapshotRecord.Builder... records) throws IOException {
		byte[] snapshot = Snapshots.file(block(0, records));
		assertThatExceptionOfType(SnapshotFormatException.class).isThrownBy(() -> Snapshots.read(snapshot, "test"))
			.withMessage("is corrupt: " + message);
	}

	private static SnapshotRecord.Builder entry(String key) {
		return SnapshotRecord.newBuilder().setEntry(Entry.newBuilder().setKey(key));
	}

	private static SnapshotRecord.Builder lease(long id) {
		return SnapshotRecord.newBuilder().setLease(LeaseRecord.newBuilder().setId(id).setTtlMillis(1));
	}

	private static SnapshotRecord.Builder member() {
		return SnapshotRecord.newBuilder().setMember(MemberStatus.newBuilder().setKey("m"));
	}

	private static SnapshotRecord.Builder item(long revision) {
		return SnapshotRecord.newBuilder().setFeedItem(FeedItem.newBuilder().setRevision(revision));
	}

	private static SnapshotRecord.Builder end(long records) {
		return SnapshotRecord.newBuilder().setEnd(SnapshotEnd.newBuilder().setRecords(records));
	}

	private static byte[] block(long index, SnapshotRecord.Builder... records) throws IOException {
		ByteArrayOutputStream payload = new ByteArrayOutputStream();
		for (SnapshotRecord.Builder record : records) {
			record.build().writeDelimitedTo(payload);
		}
		return Snapshots.framed(index, payload.toByteArray());
	}

}
