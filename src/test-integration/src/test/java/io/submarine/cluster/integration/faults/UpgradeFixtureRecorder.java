package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.ReleasedJar;
import io.submarine.cluster.integration.processes.SampleBuilds;
import io.submarine.cluster.integration.processes.SampleBuilds.Instance;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/**
 * Records what earlier releases store, for the tests of the quick build. No build runs
 * this class unless it is selected by name. The README of the fixtures has the command.
 */
class UpgradeFixtureRecorder {

	@RegisterExtension
	final SampleBuilds builds = new SampleBuilds();

	@ParameterizedTest
	@MethodSource(ReleasedJar.ALL)
	void record(ReleasedJar release) throws Exception {
		Path target = Path.of("target/releases", release.toString());
		FileSystemUtils.deleteRecursively(target);
		recordServerList(release, Files.createDirectories(target.resolve("server-list")));
		recordDatabase(release, Files.createDirectories(target.resolve("database")));
	}

	/** The kill leaves the note in the log, and everything else in the snapshot. */
	private void recordServerList(ReleasedJar release, Path target) throws Exception {
		Instance server = this.builds.start(release, SampleBuilds.serverList());
		server.call("fill");
		server.takeSnapshot();
		server.createNote();
		describe(server, target);
		server.kill();
		FileSystemUtils.copyRecursively(server.dataDirectory(), target.resolve("directory"));
	}

	private void recordDatabase(ReleasedJar release, Path target) throws Exception {
		try (PostgresServer postgres = PostgresServer.start()) {
			String url = postgres.createDatabase();
			Instance server = this.builds.start(release, SampleBuilds.database(url));
			server.call("fill");
			server.createNote();
			describe(server, target);
			server.stop();
			FileSystemUtils.copyRecursively(server.dataDirectory(), target.resolve("directory"));
			JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url));
			Map<String, Object> tables = new LinkedHashMap<>();
			for (String table : List.of("submarine_cluster", "submarine_instance", "submarine_backup")) {
				tables.put(table, jdbc.queryForList("SELECT * FROM " + table));
			}
			Files.writeString(target.resolve("tables.json"),
					JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(tables) + "\n");
		}
		copySchemas(release, target);
	}

	private static void describe(Instance server, Path target) throws Exception {
		Files.write(target.resolve("data.txt"), server.call("data"));
		Files.write(target.resolve("logins.txt"), server.call("logins"));
		Files.copy(server.backup(), target.resolve("backup"));
	}

	private static void copySchemas(ReleasedJar release, Path target) throws IOException {
		try (FileSystem sample = FileSystems.newFileSystem(release.path());
				Stream<Path> libraries = Files.list(sample.getPath("BOOT-INF/lib"));
				FileSystem library = FileSystems
					.newFileSystem(libraries.filter((jar) -> jar.toString().contains("submarine-cluster-autoconfigure"))
						.findFirst()
						.orElseThrow())) {
			for (String schema : List.of("schema-h2.sql", "schema-mysql.sql", "schema-postgresql.sql")) {
				Files.copy(library.getPath("io/submarine/cluster/jdbc", schema), target.resolve(schema));
			}
		}
	}

}
