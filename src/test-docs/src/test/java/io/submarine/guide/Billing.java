package io.submarine.guide;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.Transaction;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/**
 * A bean with the jobs and locked methods of the README, docs/jobs.md and docs/locks.md.
 */
class Billing {

	private final List<Long> reminded = new CopyOnWriteArrayList<>();

	private final JdbcClient jdbc;

	private final ClusterMetadataTemplate metadata;

	Billing(JdbcClient jdbc, ClusterMetadataTemplate metadata) {
		this.jdbc = jdbc;
		this.metadata = metadata;
	}

	// @formatter:off
	@Scheduled(cron = "0 0 2 * * *", scheduler = "clusterScheduler") // on one instance, also across a deployment
	void sendInvoices() {
		sendUnsentInvoices();
	}

	@ClusterLocked(name = "stock", key = "#item") // one caller for each item, on all instances
	@Transactional
	void restock(long item, int amount) {
		setStock(item, stockOf(item) + amount);
	}

	@Scheduled(fixedRateString = "1h", scheduler = "clusterScheduler")
	void closeBooks() { // ConditionFailedException if another instance has taken over
		ClusterLock lock = ClusterLock.current().orElseThrow();
		this.metadata.commit(Transaction.when(lock.key()).isPresent().thenPut("books/closed", true));
	}

	@Scheduled(fixedDelay = 1000, scheduler = "clusterScheduler")
	void sendDueReminders() {
		List<Long> due = this.jdbc.sql("select id from reminder where due <= current_timestamp")
			.query(Long.class)
			.list();
		for (long id : due) {
			remind(id);
			this.jdbc.sql("delete from reminder where id = ?").param(id).update();
		}
	}
	// @formatter:on

	List<Long> reminded() {
		return this.reminded;
	}

	int stockOf(long item) {
		return this.jdbc.sql("select amount from stock where item = ?").param(item).query(Integer.class).single();
	}

	private void setStock(long item, int amount) {
		this.jdbc.sql("update stock set amount = ? where item = ?").params(amount, item).update();
	}

	private void sendUnsentInvoices() {
		this.metadata.put("invoices/sent", true);
	}

	private void remind(long id) {
		this.reminded.add(id);
	}

}
