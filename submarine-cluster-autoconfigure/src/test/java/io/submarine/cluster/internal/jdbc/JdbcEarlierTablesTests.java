package io.submarine.cluster.internal.jdbc;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static io.submarine.cluster.internal.jdbc.EarlierRelease.DATABASE;
import static io.submarine.cluster.internal.jdbc.EarlierRelease.SERVER_LIST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Imports the recorded tables on H2. Their rows have a lease of 30 seconds and a lock
 * time of 6 seconds.
 */
class JdbcEarlierTablesTests {

	private static final EarlierRelease RELEASE = EarlierRelease.COMMIT_0643E7B1;

	private static final String RUNNING = "released_at = NULL, idle_ms = 0";

	private final SteppingClock clock = new SteppingClock();

	private DriverManagerDataSource database;

	private JdbcTemplate jdbc;

	private JdbcLogStore store;

	private JdbcEarlierTables tables;

	String createDatabase() {
		return "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID());
	}

	String platform() {
		return "h2";
	}

	@BeforeEach
	void connect() {
		this.database = new DriverManagerDataSource(createDatabase());
		this.jdbc = new JdbcTemplate(this.database);
		this.store = new JdbcLogStore(EarlierRelease.NAME, true, () -> this.database, () -> {
		}, Duration.ZERO, Clock.SYSTEM);
		this.store.prepare();
		this.tables = importer(EarlierRelease.NAME, this.clock);
	}

	@AfterEach
	void disconnect() {
		this.store.close();
	}

	@ParameterizedTest
	@EnumSource
	void finalBackupIsImportedWithItsLoginAndTheRowIsFenced(EarlierRelease release) throws IOException {
		release.createTables(this.database, platform());
		Map<String, Object> before = row();
		ClusterState state = this.tables.takeOver(null);
		release.assertData(DATABASE, state);
		release.assertLogin(DATABASE, state);
		assertThat(state.history()).isZero();
		assertThat(state.leaseCount()).isZero();
		assertThat(row()).containsEntry("data_set", -1L)
			.containsEntry("released_at", "upgraded")
			.doesNotContainEntry("version", before.get("version"));
		assertThat(this.clock.waitedSeconds()).as("the wait after a stop without locks").isZero();
	}

	@Test
	void revisionsStartAboveAllThatTheEarlierReleaseCanHaveUsed() {
		load("revision = 4000000000000000");
		assertThat(this.tables.takeOver(null).revision()).isGreaterThan(4_000_000_030_000_000L);
	}

	@Test
	void absentTablesAndRowsOfOtherClustersAreNotImported() {
		assertThat(this.tables.takeOver(null)).isNull();
		this.tables.requireTakenOver();
		load(RUNNING);
		JdbcEarlierTables other = importer(EarlierRelease.NAME + "2", this.clock);
		assertThat(other.takeOver(null)).isNull();
		other.requireTakenOver();
	}

	@Test
	void rollingUpdateFailsAtOnceAndLeavesTheRowAlone() {
		load(RUNNING);
		Map<String, Object> before = row();
		assertRefused(null);
		assertThat(row()).isEqualTo(before);
		assertThat(this.clock.waitedSeconds()).isZero();
	}

	@Test
	void releasedRowWithoutItsFinalBackupIsRefused() {
		load("released_at = '%s'".formatted("9".repeat(57)));
		assertRefused(null);
	}

	@ParameterizedTest
	@CsvSource(delimiter = ';', textBlock = """
			idle_ms = 0; 6
			idle_ms = 3000; 3
			data_set = 0, released_at = NULL, idle_ms = 0; 36
			data_set = 0, released_at = NULL, idle_ms = 36000; 0""")
	void importWaitsOnlyForLeasesAndLocksThatMayStillBeValid(String change, long seconds) throws IOException {
		load(change);
		RELEASE.assertData(DATABASE, this.tables.takeOver(null));
		assertThat(this.clock.waitedSeconds()).isEqualTo(seconds);
	}

	/** After six seconds, only the compare-and-set can notice the restart. */
	@ParameterizedTest
	@ValueSource(ints = { 3, 6 })
	void earlierReleaseThatRestartsDuringTheWaitIsNotFenced(int second) {
		load("idle_ms = 0");
		this.clock.at(second, () -> update(RUNNING + ", version = 1"));
		assertRefused(null);
		assertThat(row()).containsEntry("version", 1L);
	}

	@ParameterizedTest
	@ValueSource(ints = { 3, 6 })
	void instanceThatLosesTheRaceForTheFenceImportsTheSameData(int second) throws IOException {
		load("idle_ms = 0");
		this.clock.at(second, () -> importer(EarlierRelease.NAME, new SteppingClock()).takeOver(null));
		ClusterState state = this.tables.takeOver(null);
		RELEASE.assertData(DATABASE, state);
		RELEASE.assertLogin(DATABASE, state);
	}

	@Test
	void importIsRepeatedWithoutWaitingAfterACrash() throws IOException {
		load("idle_ms = 0");
		importer(EarlierRelease.NAME, new SteppingClock()).takeOver(null);
		ClusterState state = this.tables.takeOver(null);
		RELEASE.assertData(DATABASE, state);
		RELEASE.assertLogin(DATABASE, state);
		assertThat(this.clock.waitedSeconds()).isZero();
	}

	@Test
	void loginsOfABackupThatMayLackLogoutsAreNeverImported() {
		load("data_set = 0, released_at = NULL, idle_ms = 36000");
		assertThat(this.tables.takeOver(null).transientBytes()).isZero();
		assertThat(this.tables.takeOver(null).transientBytes()).as("after a crash").isZero();
	}

	@Test
	void clusterThatWasNeverBootstrappedIsFencedWithoutData() {
		load("data_set = 0, released_at = NULL, idle_ms = 36000");
		this.jdbc.update("DELETE FROM submarine_backup");
		assertThat(this.tables.takeOver(null)).isNull();
		assertThat(row()).containsEntry("data_set", -1L);
	}

	@Test
	void suppliedDataReplacesTheTablesOfACrashedReleaseForEveryInstance() throws IOException {
		load(RUNNING);
		ClusterState supplied = RELEASE.backup(SERVER_LIST);
		RELEASE.assertData(SERVER_LIST, this.tables.takeOver(supplied));
		assertThat(this.clock.waitedSeconds()).isEqualTo(36);
		assertRefused(null);
		RELEASE.assertData(SERVER_LIST, this.tables.takeOver(supplied));
	}

	@Test
	void suppliedDataDoesNotReplaceARunningRelease() throws IOException {
		load(RUNNING);
		this.clock.at(3, () -> update("version = 1"));
		assertRefused(RELEASE.backup(SERVER_LIST));
		assertThat(row()).containsEntry("version", 1L);
	}

	@Test
	void forgottenRestoreFromDoesNotReplaceAFinalBackup() throws IOException {
		RELEASE.createTables(this.database, platform());
		RELEASE.assertData(DATABASE, this.tables.takeOver(RELEASE.backup(SERVER_LIST)));
	}

	@Test
	void newestCompleteBackupIsAssembledFromItsChunks() throws IOException {
		RELEASE.createTables(this.database, platform());
		byte[] content = this.jdbc.queryForObject("SELECT content FROM submarine_backup", byte[].class);
		String position = (String) row().get("released_at");
		this.jdbc.update("DELETE FROM submarine_backup");
		insertChunk("0".repeat(57), 0, true, new byte[1]);
		insertChunk(position, 0, false, Arrays.copyOf(content, 100));
		insertChunk(position, 1, false, Arrays.copyOfRange(content, 100, content.length));
		insertChunk(position, 2, true, new byte[0]);
		insertChunk("8".repeat(57), 0, false, new byte[1]);
		insertChunk("9".repeat(57), 1, true, new byte[1]);
		RELEASE.assertData(DATABASE, this.tables.takeOver(null));
	}

	@Test
	void corruptBackupFailsTheStartupBeforeTheFence() {
		RELEASE.createTables(this.database, platform());
		this.jdbc.update("UPDATE submarine_backup SET content = ?", (Object) new byte[100]);
		Map<String, Object> before = row();
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> this.tables.takeOver(null))
			.withMessageContaining("the newest backup in the table submarine_backup is corrupt");
		assertThat(row()).isEqualTo(before);
	}

	@Test
	void rowThatIsNotFencedIsRejectedBesideALog() {
		RELEASE.createTables(this.database, platform());
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(this.tables::requireTakenOver)
			.withMessageContaining("contains both its log and a row of an earlier release");
	}

	@Test
	void outdatedDataDoesNotReturnWhenTheLogIsDroppedLater() {
		RELEASE.createTables(this.database, platform());
		this.tables.takeOver(null);
		this.tables.requireTakenOver();
		assertThat(this.tables.takeOver(null)).isNull();
		assertThat(row()).containsEntry("data_set", -1L);
	}

	@Test
	void otherEarlierTablesCanBeDroppedAfterTheUpgrade() {
		RELEASE.createTables(this.database, platform());
		this.tables.takeOver(null);
		this.jdbc.execute("DROP TABLE submarine_backup");
		this.jdbc.execute("DROP TABLE submarine_instance");
		assertThat(this.tables.takeOver(null)).isNull();
		this.tables.requireTakenOver();
	}

	private JdbcEarlierTables importer(String name, Clock time) {
		return new JdbcEarlierTables(this.store, name, EarlierRelease.CLUSTER, time);
	}

	private void assertRefused(ClusterState supplied) {
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> this.tables.takeOver(supplied))
			.satisfies((ex) -> assertThat(ex.action()).startsWith("Stop all instances of the earlier release"));
	}

	private void load(String change) {
		RELEASE.createTables(this.database, platform());
		update(change);
	}

	private void update(String change) {
		this.jdbc.update("UPDATE submarine_cluster SET " + change);
	}

	private void insertChunk(String position, int chunk, boolean last, byte[] content) {
		this.jdbc.update("INSERT INTO submarine_backup VALUES (?, ?, ?, ?, ?)", EarlierRelease.NAME, position, chunk,
				last, content);
	}

	private Map<String, Object> row() {
		return this.jdbc.queryForMap("SELECT * FROM submarine_cluster");
	}

	/** Advances by three seconds between two readings. */
	private static final class SteppingClock implements Clock {

		private long seconds = -3;

		private Map<Long, Runnable> events = Map.of();

		void at(long second, Runnable event) {
			this.events = Map.of(second, event);
		}

		long waitedSeconds() {
			return Math.max(0, this.seconds);
		}

		@Override
		public long nanoTime() {
			this.seconds += 3;
			if (this.events.containsKey(this.seconds)) {
				this.events.get(this.seconds).run();
			}
			return TimeUnit.SECONDS.toNanos(this.seconds);
		}

		@Override
		public long wallMillis() {
			return 0;
		}

	}

}
