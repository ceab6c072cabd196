package io.submarine.examples.shop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Logs a report. A real shop would send an email, which must not arrive twice. */
@Component
class SalesReport {

	private static final Logger logger = LoggerFactory.getLogger(SalesReport.class);

	private final JdbcClient jdbc;

	SalesReport(JdbcClient jdbc) {
		this.jdbc = jdbc;
	}

	@Scheduled(cron = "*/5 * * * * *")
	void send() {
		logger.info("Orders so far: {}", countOrders());
	}

	private long countOrders() {
		return this.jdbc.sql("select count(*) from orders").query(Long.class).single();
	}

}
