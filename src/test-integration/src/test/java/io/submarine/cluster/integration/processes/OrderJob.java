package io.submarine.cluster.integration.processes;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.sql.DataSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A job of {@link DatabaseInstanceMain} whose first run inserts a row into the table
 * {@code orders}. The transaction stays open until the instance receives the command
 * {@code finish}.
 */
public class OrderJob {

	/** Printed when the row has been inserted, but not committed. */
	public static final String INSERTED = "order job has inserted its row";

	/** Printed when the transaction has ended, followed by the outcome. */
	public static final String ENDED = "order job has ended with ";

	/** The outcome of a transaction that was committed. */
	public static final String COMMIT = "a commit";

	private final AtomicBoolean started = new AtomicBoolean();

	private final CountDownLatch finished = new CountDownLatch(1);

	private final JdbcClient jdbc;

	private final TransactionTemplate transactions;

	OrderJob(JdbcClient jdbc, TransactionTemplate transactions) {
		this.jdbc = jdbc;
		this.transactions = transactions;
	}

	@Scheduled(cron = "* * * * * *", scheduler = "clusterScheduler")
	public void run() {
		if (this.started.compareAndSet(false, true)) {
			try {
				this.transactions.executeWithoutResult((status) -> insertAndWait());
				System.out.println(ENDED + COMMIT);
			}
			catch (RuntimeException ex) {
				System.out.println(ENDED + ex);
			}
		}
	}

	private void insertAndWait() {
		this.jdbc.sql("INSERT INTO orders VALUES (?)").param(ProcessHandle.current().pid()).update();
		System.out.println(INSERTED);
		try {
			this.finished.await();
		}
		catch (InterruptedException ex) {
			// The job carries on, so that only the library can prevent the commit.
			System.out.println("order job was interrupted");
		}
	}

	void finish() {
		this.finished.countDown();
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnBooleanProperty("order-job")
	@EnableAutoConfiguration
	@EnableScheduling
	static class Beans {

		@Bean
		DataSourceTransactionManager transactionManager(DataSource dataSource) {
			return new DataSourceTransactionManager(dataSource);
		}

		@Bean
		OrderJob orderJob(DataSource dataSource, DataSourceTransactionManager manager) {
			return new OrderJob(JdbcClient.create(dataSource), new TransactionTemplate(manager));
		}

	}

}
