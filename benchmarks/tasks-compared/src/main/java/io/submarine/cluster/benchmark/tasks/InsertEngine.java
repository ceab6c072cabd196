package io.submarine.cluster.benchmark.tasks;

import java.util.List;

import javax.sql.DataSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * Inserts a row for each task, and never runs it. That is the least that any system must
 * do in the caller's transaction.
 */
final class InsertEngine implements Engine {

	private final DataSource dataSource;

	private final JdbcTemplate jdbc;

	InsertEngine(DataSource dataSource) {
		this.dataSource = dataSource;
		this.jdbc = new JdbcTemplate(dataSource);
		this.jdbc.execute("CREATE TABLE IF NOT EXISTS plain_rows (id BIGSERIAL PRIMARY KEY, data TEXT)");
	}

	@Override
	public void enqueue(String data) {
		this.jdbc.update("INSERT INTO plain_rows (data) VALUES (?)", data);
	}

	@Override
	public void enqueueAll(List<String> data) {
		data.forEach(this::enqueue);
	}

	@Override
	public void scheduleJobs(int count, String cron) {
		throw new UnsupportedOperationException("The baseline runs no jobs");
	}

	@Override
	public PlatformTransactionManager transactionManager() {
		return new JdbcTransactionManager(this.dataSource);
	}

}
