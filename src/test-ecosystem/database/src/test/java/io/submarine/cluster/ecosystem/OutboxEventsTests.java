package io.submarine.cluster.ecosystem;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import jakarta.persistence.EntityManagerFactory;
import jakarta.transaction.Synchronization;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.core.env.Environment;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.test.context.TestPropertySource;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Publishes in JPA transactions whose database has the table {@code submarine_outbox}.
 */
@TestPropertySource(
		properties = { "spring.application.name=shop", "submarine.cluster.database.initialize-schema=always" })
class OutboxEventsTests extends TransactionalEventsTests {

	private static final int HALTED = 42;

	@Test
	void eventsOfAProcessThatDiesDirectlyAfterTheCommitAreDelivered(@Autowired Environment environment,
			@TempDir Path folder) throws Exception {
		String name = this.transactions.execute((status) -> {
			status.setRollbackOnly();
			publish("discarded");
			return this.jdbc.sql("select distinct name from submarine_outbox").query(String.class).single();
		});
		Path output = folder.resolve("output.txt");
		Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + folder, "-cp", System.getProperty("java.class.path"),
				Halting.class.getName(), "--spring.application.name=shop", "--spring.main.web-application-type=none",
				"--submarine.cluster.data-dir=" + folder.resolve("data"),
				"--spring.datasource.url=" + environment.getProperty("spring.datasource.url"))
			.redirectErrorStream(true)
			.redirectOutput(output.toFile())
			.start();
		try {
			assertThat(process.waitFor(100, TimeUnit.SECONDS)).as(Files.readString(output)).isTrue();
			assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(HALTED);
		}
		finally {
			process.destroyForcibly();
		}
		// The instance of a test has a random name, so hand the rows over to it.
		assertThat(this.jdbc.sql("update submarine_outbox set name = ? where name <> ?").params(name, name).update())
			.isEqualTo(2);
		await().atMost(LIMIT).until(() -> rows() == 0);
		assertThat(received()).containsExactly("a", "b");
	}

	@Override
	void keyValueTransactionWithAnEventSurvivesADatabaseRollbackAndLogsAWarning(ClusterMetadataTemplate metadata,
			CapturedOutput output) {
		// This test is not repeated, because the warning appears only once in a JVM.
	}

	private int rows() {
		return this.jdbc.sql("select count(*) from submarine_outbox").query(Integer.class).single();
	}

	/** A process that dies inside Hibernate's commit, before any callback of Spring. */
	static final class Halting {

		private Halting() {
		}

		public static void main(String[] args) {
			ConfigurableApplicationContext context = SpringApplication.run(Application.class, args);
			// This process has a cluster of its own, into which it must not sweep the
			// rows.
			context.getBean("submarine.outboxes", Lifecycle.class).stop();
			context.getBean(TransactionTemplate.class).executeWithoutResult((status) -> {
				List.of("a", "b")
					.forEach((name) -> context.getBean(ClusterEventPublisher.class).publish(new Changed(name)));
				Session session = EntityManagerFactoryUtils
					.getTransactionalEntityManager(context.getBean(EntityManagerFactory.class))
					.unwrap(Session.class);
				session.getTransaction().registerSynchronization(new Synchronization() {

					@Override
					public void beforeCompletion() {
					}

					@Override
					public void afterCompletion(int outcome) {
						Runtime.getRuntime().halt(HALTED);
					}

				});
			});
		}

	}

}
