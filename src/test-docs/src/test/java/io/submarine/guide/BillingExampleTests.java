package io.submarine.guide;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.job.ClusterJobs;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.annotation.EnableTransactionManagement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Verifies against a real database that jobs and locked methods behave as the guides
 * describe.
 */
@SpringBootTest(classes = BillingExampleTests.Application.class)
@DirtiesContext
class BillingExampleTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	@Autowired
	private Cluster cluster;

	@Autowired
	private Billing billing;

	@Autowired
	private JdbcClient jdbc;

	@Test
	void threeInstancesLoseNoUpdateOfARow() throws Exception {
		this.jdbc.sql("insert into stock values (7, 0)").update();
		ExecutorService threads = Executors.newFixedThreadPool(6);
		try (var second = startInstance(); var third = startInstance()) {
			List<Billing> all = List.of(this.billing, second.getBean(Billing.class), third.getBean(Billing.class));
			List<Callable<Object>> calls = IntStream.range(0, 1_000)
				.mapToObj((call) -> Executors.callable(() -> all.get(call % 3).restock(7, 1)))
				.toList();
			for (Future<Object> call : threads.invokeAll(calls)) {
				call.get();
			}
		}
		finally {
			threads.shutdownNow();
		}
		assertThat(this.billing.stockOf(7)).isEqualTo(1_000);
	}

	private ConfigurableApplicationContext startInstance() {
		return SpringApplication.run(Application.class,
				"--submarine.server.addr=" + this.cluster.server().orElseThrow().address(),
				"--submarine.cluster.role=client", "--submarine.cluster.self=", "--workbench.server.addr=",
				"--spring.main.web-application-type=none", "--submarine.cluster.security.mode=auto",
				"--submarine.cluster.security.secret=", "--submarine.cluster.await-quorum=30s");
	}

	@Test
	void jobCommitsAWriteThatIsConditionalOnHoldingItsLock() {
		await().atMost(LIMIT).until(() -> this.cluster.metadata().get("books/closed", Boolean.class).orElse(false));
	}

	@Test
	void nightlyJobIsAClusterJobThatSendsTheInvoices(@Autowired ClusterJobs jobs) {
		// An imported bean is named after its class.
		String job = Billing.class.getName() + ".sendInvoices";
		await().atMost(LIMIT).until(() -> jobs.find(job).isPresent());
		jobs.runNow(job);
		await().atMost(LIMIT).until(() -> this.cluster.metadata().get("invoices/sent", Boolean.class).orElse(false));
	}

	@Test
	void reminderIsSentWhenItIsDue() {
		this.jdbc.sql("insert into reminder values (1, now()), (2, dateadd(hour, 1, now()))").update();
		await().atMost(LIMIT).until(() -> this.jdbc.sql("select id from reminder").query().listOfRows().size() == 1);
		assertThat(this.billing.reminded()).containsExactly(1L);
	}

	@EnableAutoConfiguration
	@EnableScheduling
	@EnableTransactionManagement
	@Import(Billing.class)
	static class Application {

		@Bean
		DataSource dataSource() {
			return new DriverManagerDataSource("jdbc:h2:mem:billing;DB_CLOSE_DELAY=-1");
		}

		@Bean
		JdbcTransactionManager transactionManager(DataSource database) {
			return new JdbcTransactionManager(database);
		}

		@Bean
		JdbcClient jdbc(DataSource database) {
			JdbcClient jdbc = JdbcClient.create(database);
			jdbc.sql("create table if not exists stock (item bigint, amount int)").update();
			jdbc.sql("create table if not exists reminder (id bigint, due timestamp with time zone)").update();
			return jdbc;
		}

	}

}
