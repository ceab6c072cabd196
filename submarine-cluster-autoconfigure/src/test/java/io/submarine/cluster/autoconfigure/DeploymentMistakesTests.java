package io.submarine.cluster.autoconfigure;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.spi.ToolProvider;

import javax.sql.DataSource;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.properties.Deployed;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Mistakes in a configuration must create neither a second nor an empty cluster. */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class DeploymentMistakesTests {

	private static final String DATABASE = "submarine.server.addr=database:shop";

	private static final String SINGLE_INSTANCE = "submarine.server.addr=single-instance";

	/** Selects the default. The actual DataSource is an H2 database. */
	private static final String SERVER_URL = "spring.datasource.url=jdbc:postgresql://127.0.0.1/shop";

	@TempDir
	private Path home;

	/** H2 would otherwise close and compact its file after each instance. */
	private Connection keepOpen;

	@BeforeEach
	void openDatabase() throws SQLException {
		this.keepOpen = database().getConnection();
	}

	@AfterEach
	void closeDatabase() throws SQLException {
		this.keepOpen.close();
	}

	@Test
	void deployedInstancesWithoutAnAddressShareTheirLocksThroughTheDatabase() {
		deployed("a", SERVER_URL).run((first) -> deployed("b", SERVER_URL).run((second) -> {
			assertThat(first.getBean(Cluster.class).locks().tryAcquire("payout", Duration.ZERO)).isNotNull();
			assertThat(second.getBean(Cluster.class).locks().tryAcquire("payout", Duration.ZERO)).isNull();
		}));
		assertThat(clusters()).containsExactly("submarine-server/shop");
	}

	@Test
	void jarWithoutAnAddressAndADatabaseFailsToStart() throws Exception {
		Path classes = Path.of(Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
		Path jar = this.home.resolve("shop.jar");
		assertThat(ToolProvider.findFirst("jar")
			.orElseThrow()
			.run(System.out, System.err, "cf", jar.toString(), "-C", classes.toString(),
					Main.class.getName().replace('.', '/') + ".class"))
			.isZero();
		Path output = this.home.resolve("output");
		Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-XX:TieredStopAtLevel=1", "-Duser.home=" + this.home, "-cp",
				jar + File.pathSeparator + System.getProperty("java.class.path"), Main.class.getName(),
				"--spring.main.cloud-platform=none")
			.redirectErrorStream(true)
			.redirectOutput(output.toFile())
			.start();
		try {
			assertThat(process.waitFor()).isOne();
			assertThat(Files.readString(output)).contains("submarine.server.addr is not set", "runs from a jar");
		}
		finally {
			process.destroyForcibly();
		}
	}

	@Test
	void deployedApplicationCannotUseAnInMemoryDatabase() {
		assertFails(
				deployed("a", DATABASE).withAllowBeanDefinitionOverriding(true)
					.withBean("dataSource", DataSource.class,
							() -> new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID())),
				"uses an in-memory database", "spring.datasource.url");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void dataOfASingleInstanceMustBeKeptOrMoved(boolean configured, CapturedOutput log) {
		String setting = "submarine.cluster.data-dir=" + (configured ? this.home.resolve("data") : "");
		Path directory = configured ? this.home.resolve("data/submarine-server") : embedded("shop");
		write(instance("a", setting));
		ApplicationContextRunner upgraded = deployed("a", SERVER_URL, setting);

		assertFails(upgraded, directory.toString(), "'single-instance'", "submarine.cluster.restore-from");

		assertThat(clusters()).isEmpty();
		assertKept(upgraded.withPropertyValues(SINGLE_INSTANCE));
		assertKept(upgraded.withPropertyValues("submarine.cluster.restore-from=" + directory));
		assertKept(deployed("b", SERVER_URL));
		int before = log.length();
		assertKept(upgraded);
		assertThat(log.toString().substring(before)).contains(directory + " contains data");
	}

	@Test
	void dataFromBeforeTheApplicationHadANameIsNotLeftBehind() {
		write(instance("a", "spring.application.name="));
		Path directory = embedded("application");
		assertFails(deployed("a", SERVER_URL), directory.toString());
		assertFails(deployed("a", SINGLE_INSTANCE), directory.toString());
		assertKept(deployed("a", SINGLE_INSTANCE, "submarine.cluster.restore-from=" + directory));
	}

	@Test
	void testsAndOtherApplicationsIgnoreTheDataOfASingleInstance(CapturedOutput log) {
		write(instance("a"));
		write(deployed("a", SERVER_URL, "spring.application.name=billing"));
		write(instance("a", DATABASE, "submarine.cluster.data-dir=" + this.home.resolve("temporary")));
		assertThat(clusters()).containsExactlyInAnyOrder("submarine-server/shop", "submarine-server/billing");
		assertThat(log).doesNotContain("contains data");
	}

	@Test
	void renamedApplicationMustChooseBetweenItsClusterAndANewOne() {
		write(deployed("a", SERVER_URL));
		ApplicationContextRunner renamed = deployed("b", SERVER_URL, "spring.application.name=store");
		assertFails(renamed, "already contains the cluster 'shop'", "'database:shop'", "'database:store'",
				"restore spring.application.name");
		assertThat(clusters()).containsExactly("submarine-server/shop");
		assertKept(renamed.withPropertyValues(DATABASE));
		write(renamed.withPropertyValues("submarine.server.addr=database:store"));
		assertKept(renamed);
	}

	@Test
	void mistypedNameDoesNotCreateASecondClusterOfTheApplication() {
		write(deployed("a", SERVER_URL));
		ApplicationContextRunner mistyped = deployed("b", "submarine.server.addr=database:shpo");
		assertFails(mistyped, "'database:shpo'", "already contains the cluster 'shop'", "'database:shop'");
		assertThat(clusters()).containsExactly("submarine-server/shop");
		write(mistyped.withPropertyValues("submarine.cluster.environment=staging"));
		assertThat(clusters()).containsExactlyInAnyOrder("submarine-server/shop", "submarine-server/shpo/staging");
	}

	@Test
	void otherSchemaDoesNotCreateASecondCluster() {
		assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
		try (PostgresServer postgres = PostgresServer.start()) {
			String url = postgres.createDatabase();
			new JdbcTemplate(new DriverManagerDataSource(url)).execute("CREATE SCHEMA \"Old Shop\"; CREATE SCHEMA app");
			write(inSchema(url, "Old Shop"));
			assertFails(inSchema(url, "app"), "The schema \"Old Shop\" of this database contains the cluster 'shop'");
			assertKept(inSchema(url, "Old Shop"));
			write(inSchema(url, "app").withPropertyValues("submarine.cluster.environment=staging"));
		}
	}

	private ApplicationContextRunner inSchema(String url, String schema) {
		DriverManagerDataSource source = new DriverManagerDataSource(url);
		source.setSchema(schema);
		return deployed("a", SERVER_URL).withAllowBeanDefinitionOverriding(true)
			.withBean("dataSource", DataSource.class, () -> source);
	}

	@Test
	void forgottenServerListIsNotReplacedByTheDefault() {
		String list = "submarine.server.addr=127.0.0.1:" + FreePorts.next();
		write(deployed("a", list, SERVER_URL));
		assertFails(deployed("a", SERVER_URL), "contains the data of a cluster with the servers");
		assertThat(clusters()).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "shop, shop/production", "shop/production, shop", "shop/production, shop/Production", "shop, Shop" })
	void otherEnvironmentIsRefusedUntilTheClusterIsRenamed(String stored, String configured) {
		write(named(stored));
		assertFails(named(configured), "would create a second cluster", "submarine.cluster.environment",
				"from 'submarine-server/%s' to 'submarine-server/%s'".formatted(stored, configured));
		assertThat(clusters()).containsExactly("submarine-server/" + stored);
		rename("submarine-server/" + stored, "submarine-server/" + configured);
		assertKept(named(configured));
		assertFails(named(stored), "would create a second cluster");
	}

	private ApplicationContextRunner named(String nameAndEnvironment) {
		String[] parts = (nameAndEnvironment + "/").split("/", -1);
		return instance("a", "submarine.server.addr=database:" + parts[0], "submarine.cluster.environment=" + parts[1]);
	}

	@Test
	void clustersThatAlreadyShareANameStillOpenWithTheirOwnData() {
		write(instance("a", "submarine.server.addr=database:other"));
		instance("a", DATABASE).run((context) -> context.getBean(Cluster.class).metadata().put("key", "other"));
		rename("submarine-server/other", "submarine-server/shop/production");
		assertKept(instance("a", DATABASE, "submarine.cluster.environment=production"));
		instance("a", DATABASE)
			.run((context) -> assertThat(context.getBean(Cluster.class).metadata().get("key", String.class))
				.contains("other"));
	}

	private void rename(String from, String to) {
		for (String table : List.of("submarine_log", "submarine_snapshot")) {
			new JdbcTemplate(database()).update("UPDATE %s SET name = ? WHERE name = ?".formatted(table), to, from);
		}
	}

	private ApplicationContextRunner deployed(String machine, String... properties) {
		return instance(machine, properties).withInitializer((context) -> Deployed.mark(context.getEnvironment()));
	}

	private ApplicationContextRunner instance(String machine, String... properties) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withBean("dataSource", DataSource.class, this::database)
			.withSystemProperties("user.home=" + this.home.resolve(machine))
			.withPropertyValues("spring.application.name=shop", "spring.main.cloud-platform=none",
					"server.address=127.0.0.1")
			.withPropertyValues(properties);
	}

	private DataSource database() {
		return new DriverManagerDataSource("jdbc:h2:file:" + this.home.resolve("database"));
	}

	private List<String> clusters() {
		return new JdbcTemplate(database()).queryForList("SELECT DISTINCT name FROM submarine_log", String.class);
	}

	private Path embedded(String application) {
		return this.home.resolve("a/.submarine-cluster/submarine-server/embedded-" + application);
	}

	private static void write(ApplicationContextRunner application) {
		application.run((context) -> context.getBean(Cluster.class).metadata().put("key", "kept"));
	}

	private static void assertKept(ApplicationContextRunner application) {
		application.run((context) -> assertThat(context.getBean(Cluster.class).metadata().get("key", String.class))
			.contains("kept"));
	}

	private static void assertFails(ApplicationContextRunner application, String... texts) {
		application.run((context) -> {
			assertThat(context).hasFailed();
			FailureAnalysis analysis = new ClusterFailureAnalyzer().analyze(context.getStartupFailure());
			assertThat(analysis.getDescription() + analysis.getAction()).contains(texts);
		});
	}

	@ImportAutoConfiguration(ClusterAutoConfiguration.class)
	static final class Main {

		public static void main(String[] args) {
			SpringApplication application = new SpringApplication(Main.class);
			application.setWebApplicationType(WebApplicationType.NONE);
			application.run(args).close();
		}

	}

}
