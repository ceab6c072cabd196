package io.submarine.cluster.integration.processes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

import javax.sql.DataSource;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.lock.ClusterLocked;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * A Spring Boot client that increments a database row. Each line on standard input
 * specifies a number of increments, and each new value is reported in the format of
 * {@link LockingMain}. The arguments are the server list and {@code --database=URL}. The
 * process exits when the test JVM exits.
 */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableTransactionManagement
public class AddingMain {

	public static void main(String[] arguments) throws IOException {
		Stock stock = new SpringApplicationBuilder(AddingMain.class).web(WebApplicationType.NONE)
			.properties("submarine.server.addr=" + arguments[0], "submarine.cluster.role=client",
					"submarine.cluster.security.mode=none", "submarine.cluster.operation-timeout=30s")
			.run(arguments)
			.getBean(Stock.class);
		BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String line = in.readLine(); line != null; line = in.readLine()) {
			for (int left = Integer.parseInt(line); left > 0; left--) {
				LockingMain.report("added", "stock", addOne(stock));
			}
		}
		Runtime.getRuntime().halt(1);
	}

	/**
	 * A process that gets no CPU time for a whole lease loses its lock, and the library
	 * then rejects the commit. The final sum shows that such a call has changed nothing.
	 */
	private static int addOne(Stock stock) {
		while (true) {
			try {
				return stock.addOne(7);
			}
			catch (NotAppliedException ex) {
				if (ex.reason() != NotAppliedException.Reason.LEASE_NOT_FOUND) {
					throw ex;
				}
				LockingMain.report("rejected", "stock", 0);
			}
		}
	}

	@Bean
	SingleConnectionDataSource dataSource(Environment environment) {
		return new SingleConnectionDataSource(environment.getRequiredProperty("database"), true);
	}

	@Bean
	DataSourceTransactionManager transactionManager(DataSource dataSource) {
		return new DataSourceTransactionManager(dataSource);
	}

	@Bean
	Stock stock(DataSource dataSource) {
		return new Stock(JdbcClient.create(dataSource));
	}

	static class Stock {

		private final JdbcClient jdbc;

		Stock(JdbcClient jdbc) {
			this.jdbc = jdbc;
		}

		/** Reads and then writes, so the transaction alone would lose updates. */
		@ClusterLocked(name = "stock", key = "#item", acquireTimeout = "60s")
		@Transactional
		int addOne(long item) {
			int sum = this.jdbc.sql("select amount from stock where item = ?").param(item).query(Integer.class).single()
					+ 1;
			this.jdbc.sql("update stock set amount = ? where item = ?").params(sum, item).update();
			return sum;
		}

	}

}
