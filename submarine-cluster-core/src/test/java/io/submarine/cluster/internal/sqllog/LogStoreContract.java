package io.submarine.cluster.internal.sqllog;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The behavior that every {@link LogStore} must have. */
public abstract class LogStoreContract {

	public static final RowId FIRST = new RowId(1, Long.MIN_VALUE);

	public static final ByteString DATA = ByteString.copyFromUtf8("data");

	public static final long CREATOR = -1;

	/**
	 * Returns a new store, which the subclass closes after the test. All stores of one
	 * test belong to the same cluster, which does not exist when the test begins.
	 */
	protected abstract LogStore newStore();

	protected final LogStore prepared() {
		LogStore store = newStore();
		store.prepare();
		return store;
	}

	/** Creates the cluster with the row {@link #FIRST}. */
	public static LogStore created(LogStore store) {
		snapshot(store, FIRST);
		assertThat(store.create(FIRST.tag(), CREATOR)).isTrue();
		return store;
	}

	public static void snapshot(LogStore store, RowId row) {
		store.writeChunk(row, 0, DATA);
		assertThat(store.seal(row, 1)).isTrue();
	}

	/** Appends rows whose tags equal their indexes, and returns the last one. */
	public static RowId append(LogStore store, RowId last, int rows) {
		RowId anchor = last;
		for (int i = 0; i < rows; i++) {
			long next = anchor.index() + 1;
			assertThat(store.append(anchor, next, 7, DATA).changed()).isTrue();
			anchor = new RowId(next, next);
		}
		return anchor;
	}

	public static List<Long> indexes(List<LogRow> rows) {
		return rows.stream().map((row) -> row.id().index()).toList();
	}

	@Test
	protected void clusterWithoutALogHasNoRowsAndAcceptsNoAppend() {
		LogStore store = prepared();
		assertThat(store.append(FIRST, 2, 7, DATA).changed()).isFalse();
		assertThat(store.append(new RowId(0, 0), 2, 7, DATA).changed()).isFalse();
		assertThat(store.poll(0)).isEmpty();
		assertThat(store.firstIndex()).isZero();
		assertThat(store.seals()).isEmpty();
		assertThat(store.contents(1, 9)).isEmpty();
		assertThat(store.newestRow(FIRST)).isNull();
	}

	@Test
	protected void clusterIsCreatedOnceAndOnlyFromASealedSnapshot() {
		LogStore store = prepared();
		store.writeChunk(FIRST, 0, DATA);
		snapshot(store, new RowId(1, 5));
		assertThat(store.create(FIRST.tag(), CREATOR)).isFalse();
		assertThat(store.seal(FIRST, 1)).isTrue();
		assertThat(store.seals()).isEmpty();
		assertThat(store.create(FIRST.tag(), CREATOR)).isTrue();
		assertThat(prepared().create(5, 8)).isFalse();
		LogRow row = store.poll(0).get(0);
		assertThat(store.poll(0)).containsExactly(new LogRow(FIRST, CREATOR, row.timeMillis(), ByteString.EMPTY));
		assertThat(store.seals()).containsExactly(new Seal(FIRST, row.timeMillis()));
		assertThat(store.firstIndex()).isOne();
	}

	@Test
	protected void lateCreatorCannotInsertRowOneBelowACompactedLog() {
		LogStore store = created(prepared());
		RowId last = append(store, FIRST, 2);
		snapshot(store, last);
		store.deleteBelow(last);
		snapshot(store, new RowId(1, 5));
		assertThat(store.create(5, 8)).isFalse();
	}

	@Test
	protected void appendFollowsTheRowsOfOtherWriters() {
		LogStore store = created(prepared());
		assertThat(store.append(FIRST, 20, 7, DATA).changed()).isTrue();
		assertThat(prepared().append(FIRST, 30, Long.MAX_VALUE, ByteString.EMPTY).changed()).isTrue();
		List<LogRow> rows = store.poll(1);
		assertThat(rows).extracting(LogRow::id).containsExactly(FIRST, new RowId(2, 20), new RowId(3, 30));
		assertThat(rows).extracting(LogRow::writer).containsExactly(CREATOR, 7L, Long.MAX_VALUE);
		assertThat(rows).extracting(LogRow::content).containsExactly(null, DATA, ByteString.EMPTY);
	}

	@Test
	protected void returnedRowsAreThoseThatFollowTheAnchor() {
		LogStore store = created(prepared());
		append(store, FIRST, 1);
		List<LogRow> returned = store.append(FIRST, 30, 8, DATA).rows();
		assertThat(returned).isIn(List.of(), store.poll(FIRST.index()).subList(1, 3));
	}

	@Test
	protected void appendRequiresTheIndexAndTheTagOfItsAnchor() {
		LogStore store = created(prepared());
		append(store, FIRST, 1);
		assertThat(store.append(new RowId(1, 2), 9, 8, DATA).changed()).isFalse();
		assertThat(store.append(new RowId(3, 2), 9, 8, DATA).changed()).isFalse();
		assertThat(indexes(store.poll(1))).containsExactly(1L, 2L);
	}

	@Test
	protected void delayedAppendCannotFollowALaterRowOfItsWriter() {
		LogStore store = created(prepared());
		assertThat(store.append(FIRST, 21, 7, DATA).changed()).isTrue();
		assertThat(store.append(FIRST, 30, 8, DATA).changed()).isTrue();
		assertThat(store.append(FIRST, 20, 7, DATA).changed()).isFalse();
		assertThat(store.append(new RowId(2, 21), 40, 7, DATA).changed()).isTrue();
	}

	@Test
	protected void pollReportsOnlyTheSizeOfLargeContentWhichIsReadInRanges() {
		LogStore store = created(prepared());
		ByteString large = random(20_000);
		ByteString huge = random(3 << 20);
		store.append(FIRST, 20, 7, DATA);
		store.append(FIRST, 30, 8, large);
		store.append(FIRST, 40, 9, huge);
		store.append(FIRST, 50, 10, large);
		assertThat(store.poll(1)).extracting(LogRow::content).containsExactly(null, DATA, null, null, null);
		assertThat(store.poll(1)).extracting(LogRow::size).containsExactly(0, DATA.size(), 20_000, 3 << 20, 20_000);
		assertThat(store.contents(3, 4)).isEqualTo(Map.of(new RowId(3, 30), large, new RowId(4, 40), huge));
	}

	@Test
	protected void contentOfAPollStaysWithinTheBudget() {
		LogStore store = created(prepared());
		ByteString content = random(16_000);
		int rows = LogStore.PAGE_BYTES / content.size() + 1;
		for (int writer = 0; writer < rows; writer++) {
			store.append(FIRST, writer, writer, content);
		}
		List<LogRow> page = store.poll(1);
		assertThat(page).hasSize(rows + 1);
		assertThat(page.stream().map(LogRow::content).filter(Objects::nonNull).mapToInt(ByteString::size).sum())
			.isLessThanOrEqualTo(LogStore.PAGE_BYTES);
	}

	@Test
	protected void newestRowIsFoundOnlyFromAnExistingAnchor() {
		LogStore store = created(prepared());
		assertThat(store.newestRow(FIRST)).isEqualTo(FIRST);
		RowId last = append(store, FIRST, 3);
		assertThat(store.newestRow(new RowId(2, 2))).isEqualTo(last);
		assertThat(store.newestRow(new RowId(2, 99))).isNull();
	}

	@Test
	protected void pollReturnsALimitedNumberOfRowsInOrder() {
		LogStore store = created(prepared());
		append(store, FIRST, LogStore.POLL_ROWS + 2);
		assertThat(indexes(store.poll(2)))
			.isEqualTo(LongStream.rangeClosed(2, 2 + LogStore.POLL_ROWS).boxed().toList());
	}

	@Test
	protected void sealRequiresAllChunksOfTheSameUpload() {
		LogStore store = prepared();
		ByteString full = random(LogStore.CHUNK_BYTES);
		store.writeChunk(FIRST, 0, full);
		store.writeChunk(new RowId(1, 5), 1, DATA);
		assertThat(store.seal(FIRST, 2)).isFalse();
		assertThat(store.readChunk(FIRST, 1)).isNull();
		store.writeChunk(FIRST, 1, DATA);
		store.writeChunk(FIRST, 1, DATA);
		assertThat(store.seal(FIRST, 2)).isTrue();
		assertThat(store.seal(FIRST, 2)).isFalse();
		assertThat(store.readChunk(FIRST, 0)).isEqualTo(full);
		assertThat(store.readChunk(FIRST, 1)).isEqualTo(DATA);
	}

	@Test
	protected void sealsAreListedNewestFirstAndOnlyWithTheirLogRows() {
		LogStore store = created(prepared());
		RowId last = append(store, FIRST, 2);
		snapshot(store, last);
		snapshot(store, new RowId(2, 99));
		snapshot(store, new RowId(4, 4));
		assertThat(store.seals()).extracting(Seal::row).containsExactly(last, FIRST);
	}

	@Test
	protected void deletionRemovesOlderRowsSnapshotsAndAbandonedUploads() {
		LogStore store = created(prepared());
		RowId abandoned = append(store, FIRST, 1);
		RowId sealed = append(store, abandoned, 1);
		RowId uploading = append(store, sealed, 1);
		store.writeChunk(abandoned, 0, DATA);
		store.writeChunk(uploading, 0, DATA);
		snapshot(store, sealed);
		store.deleteBelow(sealed);
		assertThat(indexes(store.poll(1))).containsExactly(3L, 4L);
		assertThat(store.firstIndex()).isEqualTo(3);
		assertThat(store.seals()).extracting(Seal::row).containsExactly(sealed);
		assertThat(store.readChunk(FIRST, 0)).isNull();
		assertThat(store.readChunk(abandoned, 0)).isNull();
		assertThat(store.readChunk(sealed, 0)).isEqualTo(DATA);
		assertThat(store.readChunk(uploading, 0)).isEqualTo(DATA);
		assertThat(store.append(FIRST, 9, 8, DATA).changed()).isFalse();
	}

	@Test
	protected void nothingIsDeletedWithoutTheSealAndItsLogRow() {
		LogStore store = created(prepared());
		RowId unsealed = append(store, FIRST, 2);
		RowId lost = new RowId(3, 99);
		store.writeChunk(unsealed, 0, DATA);
		snapshot(store, lost);
		store.deleteBelow(unsealed);
		store.deleteBelow(lost);
		assertThat(store.firstIndex()).isOne();
		assertThat(store.readChunk(FIRST, 0)).isEqualTo(DATA);
	}

	@Test
	protected void storeKeepsItsDataWhenItIsPreparedAgainOrReopened() {
		LogStore store = created(prepared());
		store.prepare();
		store.close();
		append(store, FIRST, 1);
		store.announce(7, 2);
		assertThat(indexes(store.poll(1))).containsExactly(1L, 2L);
	}

	private static ByteString random(int size) {
		byte[] bytes = new byte[size];
		new Random(size).nextBytes(bytes);
		return ByteString.copyFrom(bytes);
	}

}
