package io.submarine.cluster.integration.faults;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.ReleasedJar;
import io.submarine.cluster.integration.processes.SampleBuilds;
import io.submarine.cluster.integration.processes.SampleBuilds.Instance;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Upgrades a cluster in database mode from the earlier releases to this build. Every
 * instance starts with an empty disk, as in a Kubernetes Deployment.
 *
 * @see UpgradeTests
 */
@EnabledIfSystemProperty(named = ReleasedJar.PROPERTY, matches = ".+", disabledReason = ReleasedJar.MISSING)
@EnabledIf(value = "io.submarine.cluster.testing.PostgresServer#isInstalled",
		disabledReason = "PostgreSQL is not installed")
class DatabaseUpgradeTests {

	private static final String RESTORE_FROM = "--submarine.cluster.restore-from=";

	private static PostgresServer postgres;

	@RegisterExtension
	final SampleBuilds builds = new SampleBuilds();

	private final String url = postgres.createDatabase();

	private final List<String> database = SampleBuilds.database(this.url);

	@BeforeAll
	static void startDatabase() {
		postgres = PostgresServer.start();
	}

	@AfterAll
	static void stopDatabase() {
		postgres.close();
	}

	@ParameterizedTest
	@MethodSource(ReleasedJar.ALL)
	void upgradeAfterAStopKeepsTheDataAndARollbackNeedsTheEarlierBackup(ReleasedJar release) throws Exception {
		Instance old = this.builds.start(release, this.database);
		old.call("fill");
		String note = old.createNote();

		assertThat(this.builds.start(this.database).awaitFailure())
			.contains("Stop all instances of the earlier release");
		assertThat(old.call("count")).containsExactly("42");

		String content = old.get(note);
		List<String> data = old.call("data");
		List<String> logins = old.call("logins");
		assertThat(logins).hasSize(1);
		Path earlierBackup = old.backup();
		old.stop();
		List<Instance> upgraded = List.of(this.builds.start(this.database), this.builds.start(this.database));
		for (Instance instance : upgraded) {
			assertThat(instance.call("data")).isEqualTo(data);
			assertThat(instance.call("logins")).isEqualTo(logins);
			assertThat(instance.get(note)).isEqualTo(content);
		}
		assertThat(upgraded.get(0).call("count")).containsExactly("43");
		assertThat(upgraded.get(1).call("count")).containsExactly("44");

		Path laterBackup = upgraded.get(0).backup();
		for (Instance instance : upgraded) {
			instance.stop();
		}
		deleteAllRows();
		assertThat(this.builds.start(release, restoring(laterBackup)).awaitFailure()).contains("format level 3");
		deleteAllRows();
		Instance rolledBack = this.builds.start(release, restoring(earlierBackup));
		assertThat(rolledBack.call("data")).isEqualTo(data);
		assertThat(rolledBack.call("count")).containsExactly("43");
		assertThat(rolledBack.get(note)).isEqualTo(content);
	}

	@Test
	void earlierReleaseThatResumesOrStartsAfterTheUpgradeFailsAndDamagesNothing() throws Exception {
		Instance frozen = this.builds.start(ReleasedJar.newest(), this.database);
		frozen.call("fill");
		List<String> data = frozen.call("data");
		frozen.pause();
		Instance upgraded = this.builds.start(this.database);
		assertThat(upgraded.call("data")).isEqualTo(data);
		assertThat(upgraded.log()).contains("now uses format level 3");

		frozen.resume();
		frozen.awaitLogged("format level 3, which requires a newer release");
		assertThat(frozen.rollBack(ReleasedJar.newest()).awaitFailure())
			.contains("format level 3, which requires a newer release");
		assertThat(upgraded.call("data")).isEqualTo(data);
		assertThat(upgraded.call("count")).containsExactly("42");
	}

	private List<String> restoring(Path backup) {
		return Stream.concat(this.database.stream(), Stream.of(RESTORE_FROM + backup)).toList();
	}

	private void deleteAllRows() throws SQLException {
		try (Connection connection = DriverManager.getConnection(this.url);
				Statement statement = connection.createStatement()) {
			statement.execute("""
					DO $$ BEGIN EXECUTE (SELECT 'TRUNCATE ' || string_agg(tablename, ', ')
					FROM pg_tables WHERE tablename LIKE 'submarine%'); END $$""");
		}
	}

	@Test
	void backupFileMovesTheDataFromAServerListToDatabaseModeAndBack() throws Exception {
		Instance listed = this.builds.start(ReleasedJar.all().get(0), SampleBuilds.serverList());
		listed.call("fill");
		listed.createNote();

		Instance moved = move(listed, this.database);
		assertThat(moved.call("count")).containsExactly("42");

		assertThat(move(moved, SampleBuilds.serverList()).call("count")).containsExactly("43");
	}

	private Instance move(Instance source, List<String> mode) throws Exception {
		List<String> data = source.call("data");
		String restore = RESTORE_FROM + source.backup();
		source.kill();
		Instance target = this.builds.start(mode, restore);
		assertThat(target.call("data")).isEqualTo(data);
		return target;
	}

}
