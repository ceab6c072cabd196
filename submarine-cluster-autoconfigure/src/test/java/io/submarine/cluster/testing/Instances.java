package io.submarine.cluster.testing;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;

import com.zaxxer.hikari.HikariDataSource;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.autoconfigure.ClusterDataSource;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.testing.InBothModes.Mode;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.web.context.servlet.AnnotationConfigServletWebApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.AnnotationConfigRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.web.MockServletContext;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Starts instances of an application in this JVM. The first instance is the server, and
 * all later instances are clients. They use a server list, unless the test class runs
 * {@link InBothModes}.
 */
public final class Instances implements BeforeEachCallback, AfterEachCallback {

	private final Deque<ConfigurableApplicationContext> started = new ArrayDeque<>();

	private final int port = FreePorts.next();

	private final Path folder = Path.of(System.getProperty("java.io.tmpdir"), "instances-" + UUID.randomUUID());

	private final List<Class<?>> autoConfigurations = new ArrayList<>(List.of(ClusterAutoConfiguration.class));

	private final String databaseUrl = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

	private Mode mode = Mode.SERVER_LIST;

	public Instances(Class<?>... autoConfigurations) {
		this.autoConfigurations.addAll(List.of(autoConfigurations));
	}

	@Override
	public void beforeEach(ExtensionContext context) {
		this.mode = Mode.of(context);
	}

	public Mode mode() {
		return this.mode;
	}

	/** Returns the URL of the in-memory database that holds the log in database mode. */
	public String databaseUrl() {
		return this.databaseUrl;
	}

	public ConfigurableApplicationContext start() {
		return start(Object.class);
	}

	public ConfigurableApplicationContext start(Class<?> beans, String... properties) {
		return start(new AnnotationConfigApplicationContext(), beans, properties);
	}

	/** Starts a servlet application without a web server. */
	public ConfigurableApplicationContext startWeb(Class<?> beans, String... properties) {
		AnnotationConfigServletWebApplicationContext context = new AnnotationConfigServletWebApplicationContext();
		context.setServletContext(new MockServletContext());
		return start(context, beans, properties);
	}

	private <C extends ConfigurableApplicationContext & AnnotationConfigRegistry> C start(C context, Class<?> beans,
			String... properties) {
		TestPropertyValues
			.of("submarine.server.addr=127.0.0.1:" + this.port, "submarine.cluster.data-dir=" + this.folder,
					"submarine.cluster.role=" + (this.started.isEmpty() ? "server" : "client"),
					"submarine.cluster.member.id=client-" + this.started.size(),
					"submarine.cluster.operation-timeout=30s")
			.applyTo(context);
		if (this.mode == Mode.DATABASE) {
			TestPropertyValues
				.of("submarine.server.addr=database:test", "log-url=" + this.databaseUrl,
						"submarine.cluster.member.host=127.0.0.1", "submarine.cluster.self=127.0.0.1")
				.applyTo(context);
			context.register(Database.class);
		}
		TestPropertyValues.of(properties).applyTo(context);
		context.register(beans);
		context.register(
				Configurations.getClasses(AutoConfigurations.of(this.autoConfigurations.toArray(Class<?>[]::new))));
		this.started.push(context);
		context.refresh();
		return context;
	}

	/** Revokes the lease of the instance that holds the given lock. */
	public void endLeaseOf(String lock) {
		Cluster last = this.started.getLast().getBean(Cluster.class);
		String key = ((TicketLocks) last.locks()).tickets(lock, false).get(lock).get(0).key();
		long lease = last.metadata().getEntry(key, byte[].class).orElseThrow().leaseId();
		// Only the holder may revoke its lease, so try each instance.
		for (ConfigurableApplicationContext instance : this.started) {
			try {
				if (instance.isActive()) {
					instance.getBean(Cluster.class).metadata().leases().revoke(lease);
					return;
				}
			}
			catch (NotAppliedException ex) {
				assertThat(ex).hasMessageContaining("belongs to another instance");
			}
		}
		throw new AssertionError("no instance holds " + lock);
	}

	public static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(20));
	}

	@Override
	public void afterEach(ExtensionContext context) throws IOException {
		this.started.forEach(ConfigurableApplicationContext::close);
		FileSystemUtils.deleteRecursively(this.folder);
		if (this.mode == Mode.DATABASE) {
			new JdbcTemplate(new DriverManagerDataSource(this.databaseUrl)).execute("DROP ALL OBJECTS");
		}
	}

	static class Database {

		@Bean(defaultCandidate = false)
		@ClusterDataSource
		HikariDataSource clusterDatabase(Environment environment) {
			HikariDataSource pool = new HikariDataSource();
			pool.setJdbcUrl(environment.getProperty("log-url"));
			return pool;
		}

	}

}
