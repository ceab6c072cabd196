package io.submarine.cluster.autoconfigure;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.test.IsolatedCluster;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.testing.FreePorts;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class DatabaseModeConfigurationTests {

	@TempDir
	private Path directory;

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			submarine.server.addr=database:                            | requires a single name
			submarine.server.addr=database                             | requires a name
			submarine.cluster.operation-timeout=10                     | operation-timeout is 10 ms
			submarine.server.addr=10.0.0.1,database:shop               | requires a single name
			submarine.server.addr=database:jdbc:h2:mem:a;PASSWORD=1234 | is 'database:jdbc:h2:mem:a;...'
			submarine.server.addr="Database: shop",                    | has no DataSource bean
			submarine.cluster.self=0.0.0.0                             | wildcard address
			submarine.cluster.ephemeral=true                           | submarine.cluster.ephemeral
			submarine.cluster.bootstrap-delay=40s                      | submarine.cluster.bootstrap-delay
			submarine.server.addr=dns:shop                             | from a server list or through the application
			submarine.cluster.environment=staging                      | has no DataSource bean
			""")
	void invalidConfigurationFailsStartupWithAnExplanation(String property, String message) {
		assertFails(application().withPropertyValues(property), message);
	}

	@Test
	void namesOfTheClusterAndTheEnvironmentAreLimitedTo255Characters() {
		assertFails(
				application().withBean(DataSource.class, () -> h2())
					.withPropertyValues("submarine.cluster.environment=" + "e".repeat(255)),
				"longer than 255 characters");
	}

	@Test
	void hostNamedDatabaseWithAPortIsParsedAsAServerAddress() {
		assertThat(ServerAddresses.read(new MockEnvironment().withProperty("addr", "database:6060"), "addr"))
			.containsExactly(new ServerAddress("database", 6060));
	}

	@Test
	void valueWrittenInABeanConstructorOnTheServerIsVisibleToAClient() {
		DataSource dataSource = h2();
		ApplicationContextRunner application = application().withBean(DataSource.class, () -> dataSource);
		application.withBean(Writer.class)
			.run((server) -> application.withPropertyValues("submarine.cluster.role=client").run((client) -> {
				Cluster cluster = client.getBean(Cluster.class);
				assertThat(cluster.server()).isEmpty();
				assertThat(cluster.metadata().get("started", Boolean.class)).contains(true);
			}));
	}

	@Test
	void multipleDataSourcesRequireTheClusterDataSourceQualifier(CapturedOutput log) {
		ApplicationContextRunner application = application()
			.withBean("one", DataSource.class, DatabaseModeConfigurationTests::h2)
			.withBean("two", DataSource.class, DatabaseModeConfigurationTests::h2);
		assertFails(application, "cannot choose between the DataSource beans [one, two]");
		application.withUserConfiguration(Qualified.class)
			.run((context) -> assertThat(clusters(context.getBean("dedicated", DataSource.class))).hasSize(1));
		assertThat(log).contains("uses an in-memory database");
	}

	@ParameterizedTest
	@CsvSource({ "mem, server", "mem, client", "memFS, server" })
	void secondInMemoryDatabaseFailsTheStartupWhileAnyInstanceUsesTheFirst(String kind, String role) {
		ApplicationContextRunner first = inMemory(kind);
		ApplicationContextRunner second = inMemory(kind).withPropertyValues("submarine.cluster.role=" + role);
		first.run((oldest) -> first.run((sharing) -> {
			assertThat(sharing).hasNotFailed();
			oldest.close();
			assertFails(second, "is already using an in-memory database");
			second.withPropertyValues("submarine.cluster.data-dir=" + this.directory.resolve("separate"))
				.run((independent) -> assertThat(independent).hasNotFailed());
		}));
		second.run((restarted) -> assertThat(restarted).hasNotFailed());
	}

	@Test
	void inMemoryDatabaseOfAnotherProcessFailsTheStartup() {
		Path output = this.directory.resolve("output");
		inMemory("mem").withSystemProperties("user.home=" + this.directory)
			.withPropertyValues("submarine.cluster.data-dir=")
			.run((first) -> {
				Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
						"-XX:TieredStopAtLevel=1", "-Duser.home=" + this.directory, "-cp",
						System.getProperty("java.class.path"), SecondProcess.class.getName())
					.redirectErrorStream(true)
					.redirectOutput(output.toFile())
					.start();
				try {
					int status = process.waitFor();
					assertThat(status).as(Files.readString(output)).isZero();
				}
				finally {
					process.destroyForcibly();
				}
			});
	}

	private ApplicationContextRunner inMemory(String kind) {
		String url = "jdbc:h2:%s:%s;DB_CLOSE_DELAY=-1".formatted(kind, UUID.randomUUID());
		return application().withBean(DataSource.class, () -> new DriverManagerDataSource(url));
	}

	@Test
	void embeddedDatabaseIsRejectedOnACloudPlatform() {
		for (DataSource embedded : List.of(h2(),
				new DriverManagerDataSource("jdbc:h2:file:" + this.directory.resolve("shop")))) {
			assertFails(application().withBean(DataSource.class, () -> embedded)
				.withPropertyValues("spring.main.cloud-platform=kubernetes"), "cloud platform KUBERNETES");
		}
	}

	@Test
	void routingDataSourceIsRejectedEvenBehindAProxy() {
		assertFails(
				application().withBean(DataSource.class,
						() -> new LazyConnectionDataSourceProxy(new IsolationLevelDataSourceRouter())),
				"cannot use the routing DataSource");
	}

	@Test
	void isolatedTestClusterCreatesNoDatabaseTables() throws IOException {
		IsolatedCluster isolated = new IsolatedCluster();
		DataSource dataSource = h2();
		application().withBean(DataSource.class, () -> dataSource)
			.withInitializer((context) -> context.getEnvironment()
				.getPropertySources()
				.addFirst(isolated.properties(context.getEnvironment())))
			.run((context) -> context.getBean(Cluster.class).metadata().put("key", 1));
		FileSystemUtils.deleteRecursively(isolated.directory());
		assertThat(new JdbcTemplate(dataSource).queryForList("SHOW TABLES")).isEmpty();
	}

	@Test
	void twoClustersInOneApplicationRunWithoutConfiguredPortsOrAWritableHomeDirectory() throws IOException {
		application().withUserConfiguration(Qualified.class)
			.withSystemProperties("user.home=" + Files.createFile(this.directory.resolve("file")))
			.withPropertyValues("workbench.server.addr=database:shop", "submarine.cluster.self=127.0.0.1",
					"submarine.cluster.data-dir=")
			.run((context) -> {
				assertThat(clusters(context.getBean("dedicated", DataSource.class))).hasSize(2);
				context.getBeansOfType(Cluster.class).values().forEach((cluster) -> cluster.metadata().put("key", 1));
			});
	}

	@Test
	void jdbcLibrariesAreOptional() throws Exception {
		String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
			.filter((entry) -> !new File(entry).getName().matches(".*(HikariCP|jdbc|boot-sql|flyway|liquibase).*"))
			.collect(Collectors.joining(File.pathSeparator));
		Path output = this.directory.resolve("output");
		Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-XX:TieredStopAtLevel=1", "-Duser.home=" + this.directory, "-cp", classPath,
				WithoutJdbcLibraries.class.getName(), "127.0.0.1:" + FreePorts.next())
			.redirectErrorStream(true)
			.redirectOutput(output.toFile())
			.start();
		try {
			int status = process.waitFor();
			assertThat(status).as(Files.readString(output)).isZero();
		}
		finally {
			process.destroyForcibly();
		}
	}

	private ApplicationContextRunner application() {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.server.addr=database:shop", "submarine.cluster.data-dir=" + this.directory,
					"submarine.cluster.self=127.0.0.1:" + FreePorts.next());
	}

	private static void assertFails(ApplicationContextRunner application, String message) {
		application.run((context) -> assertThat(
				new ClusterFailureAnalyzer().analyze(context.getStartupFailure()).getDescription())
			.contains(message));
	}

	private static List<String> clusters(DataSource dataSource) {
		return new JdbcTemplate(dataSource).queryForList("SELECT name FROM submarine_head", String.class);
	}

	private static DataSource h2() {
		return new DriverManagerDataSource(
				"jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1;MODE=PostgreSQL".formatted(UUID.randomUUID()));
	}

	@Configuration(proxyBeanMethods = false)
	static class Qualified {

		@Bean(defaultCandidate = false)
		@ClusterDataSource
		DataSource dedicated() {
			return h2();
		}

	}

	static final class WithoutJdbcLibraries {

		public static void main(String[] args) {
			assertThat(ClassUtils.isPresent("com.zaxxer.hikari.HikariConfig", null)).isFalse();
			ApplicationContextRunner plain = new ApplicationContextRunner()
				.withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class));
			plain.withPropertyValues("spring.application.name=alone")
				.run((context) -> assertThat(context).hasNotFailed());
			ApplicationContextRunner database = plain.withPropertyValues("submarine.server.addr=database:shop",
					"submarine.cluster.self=" + args[0]);
			database
				.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("has no DataSource bean"));
			JdbcDataSource driver = new JdbcDataSource();
			driver.setURL("jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1");
			database.withBean(DataSource.class, () -> driver)
				.run((context) -> context.getBean(Cluster.class).metadata().put("key", 1));
		}

	}

	static final class SecondProcess {

		public static void main(String[] args) {
			assertFails(
					new ApplicationContextRunner()
						.withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
						.withPropertyValues("submarine.server.addr=database:shop", "submarine.cluster.self=127.0.0.1")
						.withBean(DataSource.class, DatabaseModeConfigurationTests::h2),
					"is already using an in-memory database");
		}

	}

	static class Writer {

		Writer(ClusterMetadataOperations metadata) {
			metadata.put("started", true);
		}

	}

}
