package io.submarine.cluster.ecosystem;

import java.time.Duration;
import java.util.function.Supplier;

import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.util.function.SingletonSupplier;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Gives each test class an empty database on a shared PostgreSQL server, which stops when
 * the JVM exits.
 */
@DirtiesContext
@ExtendWith(OutputCaptureExtension.class)
abstract class PostgresTestSupport {

	static final Duration LIMIT = Duration.ofSeconds(30);

	private static final Supplier<PostgresServer> SERVER = SingletonSupplier.of(PostgresServer::start);

	@Autowired
	JdbcClient jdbc;

	@BeforeAll
	static void requirePostgres() {
		assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
	}

	@DynamicPropertySource
	static void database(DynamicPropertyRegistry properties) {
		String url = SERVER.get().createDatabase();
		properties.add("spring.datasource.url", () -> url);
		properties.add("spring.jpa.hibernate.ddl-auto", () -> "update");
		properties.add("spring.modulith.events.jdbc.schema-initialization.enabled", () -> true);
	}

}
