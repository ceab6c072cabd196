package io.submarine.cluster.benchmark.application;

import io.submarine.cluster.benchmark.client.Input.Order;

import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** The business transaction to which a system adds an event or a task. */
@Profile("database | sql")
class OrderTransactions {

	private final JdbcTemplate jdbc;

	private final TransactionTemplate transactions;

	OrderTransactions(JdbcTemplate jdbc, TransactionTemplate transactions, Environment environment) {
		this.jdbc = jdbc;
		this.transactions = transactions;
		if (environment.matchesProfiles("caller-role")) {
			jdbc.execute("CREATE TABLE IF NOT EXISTS orders (number BIGINT PRIMARY KEY)");
		}
	}

	void store(Order order, Runnable addition) {
		this.transactions.executeWithoutResult((status) -> {
			this.jdbc.update("INSERT INTO orders VALUES (?)", order.number());
			addition.run();
		});
	}

}
