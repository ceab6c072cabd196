package io.submarine.cluster.internal.jdbc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import javax.sql.DataSource;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.SnapshotReader;
import io.submarine.cluster.internal.task.OldJobs;
import io.submarine.cluster.internal.task.TaskViews;
import io.submarine.cluster.job.JobInfo;
import io.submarine.cluster.testing.RecordedTables;

import org.springframework.core.io.FileSystemResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;

/** The recorded data of an earlier release, which the README next to it describes. */
enum EarlierRelease {

	COMMIT_FE50027A, COMMIT_0643E7B1;

	static final String CLUSTER = "submarine-server";

	static final String NAME = CLUSTER + "/workbench";

	static final String DATABASE = "database";

	static final String SERVER_LIST = "server-list";

	Path file(String mode, String name) {
		return Path.of("src/test/resources/releases", name().replace("COMMIT_", "").toLowerCase(Locale.ROOT), mode,
				name);
	}

	ClusterState backup(String mode) throws IOException {
		try (var in = Files.newInputStream(file(mode, "backup"))) {
			return SnapshotReader.read(in, CLUSTER, FormatLevel.NEWEST);
		}
	}

	void createTables(DataSource database, String platform) {
		new ResourceDatabasePopulator(new FileSystemResource(file(DATABASE, "schema-" + platform + ".sql")))
			.execute(database);
		RecordedTables.insert(file(DATABASE, "tables.json"), database);
	}

	/** Compares the entries and the jobs with what the release itself has reported. */
	void assertData(String mode, ClusterState state) throws IOException {
		List<String> lines = new ArrayList<>();
		state.list("", "", 0)
			.getEntriesList()
			.forEach((entry) -> lines
				.add("entry %s version %s created %s modified %s: %s".formatted(entry.getKey(), entry.getVersion(),
						entry.getCreateRevision(), entry.getModRevision(), entry.getValue().toStringUtf8())));
		for (Entry entry : state.list(Keys.JOBS, "", 0).getEntriesList()) {
			lines.addAll(describe(TaskViews.job(TaskView.newBuilder().setTask(OldJobs.parse(entry)).build())));
		}
		assertThat(lines).isEqualTo(Files.readAllLines(file(mode, "data.txt")));
	}

	/** Returns the lines that {@code data.txt} contains for a job. */
	static List<String> describe(JobInfo job) {
		List<String> lines = new ArrayList<>(List.of("job %s paused %s".formatted(job.name(), job.paused())));
		job.history()
			.forEach((run) -> lines.add("run %s token %s: %s".formatted(run.started(), run.token(), run.outcome())));
		return lines;
	}

	void assertLogin(String mode, ClusterState state) throws IOException {
		String login = Files.readString(file(mode, "logins.txt"));
		assertThat(state.list(Keys.HTTP_SESSIONS, "", 0).getEntriesList()).singleElement()
			.satisfies((session) -> assertThat(session.getValue().toStringUtf8())
				.contains(login.substring(0, login.indexOf(' ')), "alice", "language"));
		assertThat(state.list(Keys.PRINCIPALS, "", 0).getEntriesList()).hasSize(1);
	}

}
