package io.submarine.cluster.internal.database;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

class DatabaseBackupsTests {

	private final SimulatedScheduler clock = new SimulatedScheduler();

	private final InMemoryRegistry tables = new InMemoryRegistry();

	private InMemoryRegistry.Link link = (operation, statement) -> statement.apply(this.tables);

	private LogPosition marked = LogPosition.NONE;

	private final DatabaseBackups backups = new DatabaseBackups(
			InMemoryRegistry.through((operation, statement) -> this.link.execute(operation, statement)), "test",
			this.clock, () -> this.marked);

	private ClusterState state = ClusterState.empty("test", DefaultLimits.limits()).restored(1, 1_000);

	private long index = 1;

	@Test
	void largeStoreIsSplitIntoChunksAndStoredLessOften() throws IOException {
		fillOneMegabyte();
		assertThat(isStoredAfter(0)).isTrue();
		ClusterState loaded = this.backups.load(this.tables.newestBackup(), FormatLevel.NEWEST);
		assertThat(loaded.entryCount()).isEqualTo(100);
		assertThat(loaded.feedFirstRevision()).isEqualTo(loaded.revision() + 1);
		assertThat(this.tables.readChunk(this.tables.newestBackup(), 1).last()).isTrue();
		put("more", 0);
		assertThat(isStoredAfter(9)).isFalse();
		assertThat(isStoredAfter(2)).isTrue();
		assertThat(this.tables.backups()).hasSize(1);
	}

	@Test
	void onlyPersistentChangesTriggerABackup() {
		put("old", 0);
		put("new", 0);
		assertThat(isStoredAfter(0)).isTrue();
		put("leased", apply(Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(60_000))).getLease()
			.getId());
		assertThat(isStoredAfter(60)).isFalse();
		apply(Command.newBuilder().setDelete(Delete.newBuilder().setKey("old")));
		assertThat(isStoredAfter(5)).isTrue();
	}

	@Test
	void markedFinalBackupIsKeptUntilTheMarkIsRemoved() {
		assertThat(isStoredAfter(0)).isTrue();
		this.marked = this.tables.newestBackup();
		for (String key : List.of("a", "b")) {
			put(key, 0);
			assertThat(isStoredAfter(5)).isTrue();
			assertThat(this.tables.backups()).containsExactly(this.marked, snapshot().position());
		}
		this.marked = LogPosition.NONE;
		this.backups.storeIfDue(snapshot(), false, () -> false);
		assertThat(this.tables.backups()).containsExactly(snapshot().position());
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void failedDeletionOfAFinalBackupCausesOneWarningAndIsRetriedWithTheNextBackup(CapturedOutput output) {
		assertThat(isStoredAfter(0)).isTrue();
		this.marked = this.tables.newestBackup();
		put("a", 0);
		assertThat(isStoredAfter(5)).isTrue();
		this.marked = LogPosition.NONE;
		InMemoryRegistry.Link working = this.link;
		this.link = (operation, statement) -> {
			throw new RegistryException("Read timed out", null);
		};
		this.backups.storeIfDue(snapshot(), false, () -> false);
		this.backups.storeIfDue(snapshot(), false, () -> false);
		assertThat(output).containsPattern("WARN .* session IDs stay in the table").containsOnlyOnce("Read timed out");
		this.link = working;
		put("b", 0);
		assertThat(isStoredAfter(5)).isTrue();
		assertThat(this.tables.backups()).containsExactly(snapshot().position());
	}

	@Test
	void leaderStoresABackupImmediatelyAtShutdown() {
		assertThat(isStoredAfter(0)).isTrue();
		put("last", 0);
		this.backups.storeIfDue(snapshot(), true, () -> false);
		assertThat(this.tables.newestBackup()).isEqualTo(snapshot().position());
	}

	@Test
	void backupThatADatabaseRestoreRemovedIsStoredAgain() {
		assertThat(isStoredAfter(0)).isTrue();
		this.tables.restore(new InMemoryRegistry());
		assertThat(isStoredAfter(30)).isTrue();
	}

	@Test
	void failingBackupsNeitherFillTheTableNorDeleteTheLastBackup() {
		assertThat(isStoredAfter(0)).isTrue();
		fillOneMegabyte();
		this.link = (operation, statement) -> {
			var unused = statement.apply(this.tables);
			throw new RegistryException("Read timed out", null);
		};
		for (int attempt = 0; attempt < 3; attempt++) {
			put("more", 0);
			assertThat(isStoredAfter(5)).isFalse();
		}
		assertThat(this.tables.backups()).hasSize(2);
		assertThat(this.backups.problem()).isEqualTo("Read timed out");
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 2, 64 })
	void jobAndShedLockTaskWriteAtMostAHundredMegabytesADay(int megabytes) {
		ByteString value = ByteString.copyFrom(new byte[50_000]);
		IntStream.range(0, 20 * megabytes).forEach((number) -> put("key" + number, value));
		runJob(0, false);
		assertThat(isStoredAfter(0)).isTrue();
		long[] bytes = { 0 };
		this.link = (operation, statement) -> {
			if (operation.equals("deleteBackupsBefore")) {
				LogPosition position = this.tables.newestBackup();
				Stream.iterate(0, (number) -> number + 1)
					.map((number) -> this.tables.readChunk(position, number))
					.takeWhile(Objects::nonNull)
					.forEach((chunk) -> bytes[0] += chunk.content().size());
			}
			return statement.apply(this.tables);
		};
		for (int seconds = 0; seconds < 86_400; seconds += 30) {
			runJob(0, false);
			put(Keys.SHEDLOCK + "task", ByteString.copyFromUtf8(Integer.toString(seconds)));
			isStoredAfter(30);
			assertThat(bytes[0]).isLessThan(100_000_000);
		}
		assertThat(bytes[0]).as("the progress is stored eventually").isPositive();
	}

	@Test
	void newJobAndPauseAreStoredLikeData() {
		fillOneMegabyte();
		assertThat(isStoredAfter(0)).isTrue();
		runJob(0, false);
		assertThat(isStoredAfter(11)).isTrue();
		runJob(0, false);
		assertThat(isStoredAfter(11)).isFalse();
		runJob(0, true);
		assertThat(isStoredAfter(11)).isTrue();
	}

	@Test
	void runOfAJobWhoseClockIsAheadIsStoredLikeData() {
		fillOneMegabyte();
		runJob(0, false);
		assertThat(isStoredAfter(0)).isTrue();
		runJob(60_000, false);
		assertThat(isStoredAfter(11)).isTrue();
	}

	@Test
	void incompleteBackupsOfCrashedLeadersDoNotAccumulate() {
		assertThat(isStoredAfter(0)).isTrue();
		fillOneMegabyte();
		for (int term = 2; term < 7; term++) {
			AtomicInteger chunks = new AtomicInteger();
			new DatabaseBackups(this.tables, "test", this.clock, () -> LogPosition.NONE).storeIfDue(
					new DatabaseHost.Snapshot(new LogPosition(1, term, this.index), this.state), false,
					() -> chunks.incrementAndGet() > 1);
		}
		assertThat(this.tables.backups()).extracting(LogPosition::term).containsExactly(1L, 5L, 6L);
	}

	private void runJob(long aheadMillis, boolean paused) {
		String record = """
				{"name":"job","schedule":"cron","election":"e","coveredUntil":%s,"runs":[],"missed":0,
				"changes":%s,"paused":%s}""";
		put(Keys.JOBS + "job", ByteString
			.copyFromUtf8(record.formatted(this.clock.wallMillis() + aheadMillis, paused ? 1 : 0, paused)));
	}

	private void put(String key, ByteString value) {
		apply(Command.newBuilder()
			.setReservedKeys(Keys.isReserved(key))
			.setPut(Put.newBuilder().setKey(key).setValue(value)));
	}

	private boolean isStoredAfter(int seconds) {
		this.clock.advance(Duration.ofSeconds(seconds));
		this.backups.storeIfDue(snapshot(), false, () -> false);
		return this.tables.newestBackup().equals(snapshot().position());
	}

	private DatabaseHost.Snapshot snapshot() {
		return new DatabaseHost.Snapshot(new LogPosition(1, 1, this.index), this.state);
	}

	private void fillOneMegabyte() {
		IntStream.range(0, 100).forEach((number) -> put("key" + number, 0));
	}

	private void put(String key, long lease) {
		apply(Command.newBuilder()
			.setPut(Put.newBuilder().setKey(key).setLeaseId(lease).setValue(ByteString.copyFrom(new byte[10_000]))));
	}

	private Reply apply(Command.Builder command) {
		ClusterStateMachine.Applied applied = ClusterStateMachine.apply(this.state,
				CommandBatch.newBuilder().addCommands(command).build());
		assertThat(applied.replies().get(0).hasFailure()).isFalse();
		this.state = applied.state();
		this.index++;
		return applied.replies().get(0);
	}

}
