package io.submarine.cluster.internal.properties;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.ClusterStartException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.SpringApplication;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class DefaultAddressTests {

	private static final Class<?> IN_A_JAR = SpringApplication.class;

	private final MockEnvironment environment = new MockEnvironment().withProperty("spring.application.name", "shop")
		.withProperty("spring.datasource.url", "jdbc:postgresql://db/shop");

	@ParameterizedTest
	@ValueSource(strings = { "jdbc:postgresql://db/shop", "jdbc:postgresql:shop", " jdbc:mysql://db/shop",
			"jdbc:mysql+srv://db/shop", "jdbc:mariadb:sequential://a,b/shop", "jdbc:aws-wrapper:postgresql://db/shop",
			"jdbc-secretsmanager:mysql://db/shop", "jdbc:h2:tcp://db/shop" })
	void deployedApplicationUsesItsDatabaseServer(String url) {
		this.environment.setProperty("spring.datasource.url", url);
		start(IN_A_JAR);
		assertThat(DefaultAddress.databaseName(ClusterName.SUBMARINE, this.environment)).isEqualTo("shop");
		assertThat(DefaultAddress.databaseName(ClusterName.WORKBENCH, this.environment)).isNull();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			spring.datasource.url   | ''                          | spring.datasource.url does not name
			spring.datasource.url   | jdbc:h2:mem:a;MODE=MySQL    | spring.datasource.url does not name
			spring.datasource.url   | jdbc:h2:file:./shop         | spring.datasource.url does not name
			spring.datasource.url   | jdbc:tc:postgresql:18:///db | spring.datasource.url does not name
			spring.datasource.url   | jdbc:oracle:thin:@db        | spring.datasource.url does not name
			spring.application.name | ' '                         | spring.application.name is not set
			spring.application.name | shop/orders                 | is not a valid name
			spring.application.name | 2048                        | is not a valid name
			""")
	void deployedApplicationWithoutADefaultMustSetTheAddress(String property, String value, String reason) {
		this.environment.setProperty(property, value);
		start(IN_A_JAR);
		assertThat(DefaultAddress.databaseName(ClusterName.SUBMARINE, this.environment)).isNull();
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> DefaultAddress.checkSingleInstance(ClusterName.SUBMARINE, this.environment))
			.withMessageContainingAll("submarine.server.addr is not set", "from a jar", reason);
	}

	@Test
	void spacesInTheApplicationNameBecomeHyphens() {
		this.environment.setProperty("spring.application.name", " Order Service ");
		start(IN_A_JAR);
		assertThat(DefaultAddress.databaseName(ClusterName.SUBMARINE, this.environment)).isEqualTo("Order-Service");
	}

	@ParameterizedTest
	@CsvSource({ "submarine.server.addr, single-instance", "submarine.server.addr, 10.0.0.1",
			"workbench.server.addr, 10.0.0.1" })
	void addressThatIsAddedLaterReplacesTheDefault(String property, String address) {
		start(IN_A_JAR);
		this.environment.setProperty(property, address);
		assertNeitherDatabaseNorFailure();
	}

	@Test
	void applicationInDevelopmentDoesNotJoinItsDatabase() {
		start(getClass());
		assertNeitherDatabaseNorFailure();
	}

	@Test
	void applicationThatATestStartsDoesNotJoinItsDatabase() {
		Deployed.detect(this.environment, IN_A_JAR);
		assertNeitherDatabaseNorFailure();
	}

	@Test
	void classesOnACloudPlatformCountAsDeployed() {
		this.environment.setProperty("spring.main.cloud-platform", "kubernetes");
		start(getClass());
		assertThat(DefaultAddress.databaseName(ClusterName.SUBMARINE, this.environment)).isEqualTo("shop");
	}

	@ParameterizedTest
	@CsvSource({ "file:/opt/shop.jar, true", "jar:file:/opt/shop.jar!/BOOT-INF/classes!/, true",
			"file:/workspace/BOOT-INF/classes/, true", "file:/tomcat/webapps/shop/WEB-INF/classes/, true",
			"file:/shop/target/classes/, false", "file:/shop/build/classes/java/main/, false",
			"file:/shop/Shop.java, false" })
	void extractedArchivesCountAsPackaged(URI location, boolean packaged) throws IOException {
		assertThat(Deployed.isPackaged(location.toURL())).isEqualTo(packaged);
	}

	@Test
	void imageOfJibCountsAsPackaged(@TempDir Path app) throws IOException {
		Files.createFile(app.resolve("jib-main-class-file"));
		assertThat(Deployed.isPackaged(Files.createDirectory(app.resolve("classes")).toUri().toURL())).isTrue();
	}

	/** Uses a thread that has no test framework on its stack. */
	private void start(Class<?> main) {
		CompletableFuture.runAsync(() -> Deployed.detect(this.environment, main), Thread.ofPlatform()::start).join();
	}

	private void assertNeitherDatabaseNorFailure() {
		assertThat(DefaultAddress.databaseName(ClusterName.SUBMARINE, this.environment)).isNull();
		DefaultAddress.checkSingleInstance(ClusterName.SUBMARINE, this.environment);
	}

}
