package io.submarine.cluster.internal.integration.locking;

import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.submarine.cluster.internal.lock.SteppedLocks;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.lock.ClusterLocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Provides real locks, proxies and H2 transactions without starting a server. */
abstract class LockingTestSupport {

	static final Duration LONG = Duration.ofSeconds(30);

	final SteppedLocks cluster = new SteppedLocks();

	final TicketLocks locks = this.cluster.newInstance("a");

	final EmbeddedDatabase database = new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
		.generateUniqueName(true)
		.build();

	final JdbcTransactionManager manager = new JdbcTransactionManager(this.database);

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	Service service;

	@BeforeEach
	void start() {
		this.locks.onAcquired(AcquiredLocks::register);
		this.locks.onClosing(AcquiredLocks::protect);
		this.context.registerBean(ClusterLocks.class, () -> this.locks);
		this.context.registerBean(JdbcTransactionManager.class, () -> this.manager);
		this.context.register(Service.class, ClusterLockedAutoConfiguration.class);
		this.context.refresh();
		this.service = this.context.getBean(Service.class);
	}

	@AfterEach
	void stop() {
		this.context.close();
		this.locks.applicationClosed();
		this.database.shutdown();
		this.cluster.close();
	}

	void inTransaction(Runnable work) {
		new TransactionTemplate(this.manager).executeWithoutResult((status) -> work.run());
	}

	static class Service {

		@ClusterLocked(name = "x", acquireTimeout = "0")
		void locked(Runnable work) {
			work.run();
		}

		@ClusterLocked(name = "x", acquireTimeout = "30s")
		<T> T waiting(Supplier<T> work) {
			return work.get();
		}

		@ClusterLocked(name = "x")
		<T> Stream<T> stream(Stream<T> lazy) {
			return lazy;
		}

	}

}
