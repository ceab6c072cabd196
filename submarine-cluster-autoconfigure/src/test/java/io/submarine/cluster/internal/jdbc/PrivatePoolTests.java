package io.submarine.cluster.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;

import com.zaxxer.hikari.HikariDataSource;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.h2.Driver;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that the copy of a pool suits its driver, and leaves the original unchanged.
 */
class PrivatePoolTests {

	private static final String DATABASE = "jdbc:h2:mem:";

	@AutoClose
	private final HikariDataSource application = new HikariDataSource();

	private final PrivatePool pool = new PrivatePool(this.application, "test", Clock.SYSTEM);

	@AfterEach
	void closePool() {
		this.pool.reset();
	}

	@ParameterizedTest
	@CsvSource({ "jdbc:postgresql://127.0.0.1/shop, 30", "jdbc:otel:postgresql://127.0.0.1/shop, 30",
			"jdbc:aws-wrapper:postgresql://127.0.0.1/shop,", "jdbc:otel:aws-wrapper:postgresql://127.0.0.1/shop," })
	void socketTimeoutIsSetOnlyForDriversThatReadItAsSeconds(String url, String expected) throws SQLException {
		this.application.setDriverClassName(RecordingDriver.class.getName());
		this.application.setJdbcUrl(url);
		this.pool.get().close();
		assertThat(RecordingDriver.received).containsEntry("prepareThreshold", "0");
		assertThat(RecordingDriver.received.getProperty("socketTimeout")).isEqualTo(expected);
	}

	/** The data source class of the AWS wrapper is configured in this way. */
	@Test
	void foreignDataSourceClassReceivesNoPropertiesOfPostgres() throws SQLException {
		this.application.setDataSourceClassName(JdbcDataSource.class.getName());
		this.application.addDataSourceProperty("url", DATABASE);
		this.application.setJdbcUrl("jdbc:aws-wrapper:postgresql://127.0.0.1/shop");
		try (Connection connection = this.pool.get()) {
			assertThat(connection.isValid(1)).isTrue();
		}
	}

	@Test
	void nestedDataSourceKeepsTheLoginTimeoutOfTheApplication() throws SQLException {
		JdbcDataSource nested = new JdbcDataSource();
		nested.setUrl(DATABASE);
		this.application.setDataSource(nested);
		this.application.setMaximumPoolSize(1);
		this.application.setConnectionTimeout(45_000);
		this.application.getConnection().close();
		this.pool.get().close();
		this.pool.reset();
		this.pool.get().close();
		assertThat(nested.getLoginTimeout()).isEqualTo(45);
	}

	/** Records the properties of a login, and connects to H2 whatever the URL is. */
	public static final class RecordingDriver extends Driver {

		static volatile Properties received;

		@Override
		public boolean acceptsURL(String url) {
			return true;
		}

		@Override
		public Connection connect(String url, Properties properties) throws SQLException {
			received = properties;
			return Driver.load().connect(DATABASE, new Properties());
		}

	}

}
