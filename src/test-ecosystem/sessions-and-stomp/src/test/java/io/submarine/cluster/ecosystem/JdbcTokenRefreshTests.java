package io.submarine.cluster.ecosystem;

import java.util.UUID;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.session.SaveMode;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.jdbc.JdbcIndexedSessionRepository;
import org.springframework.session.jdbc.config.annotation.web.http.EnableJdbcHttpSession;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Refreshes the tokens in sessions that Spring Session JDBC stores. */
class JdbcTokenRefreshTests extends ServletTokenRefreshTests {

	private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";

	JdbcTokenRefreshTests() {
		new ResourceDatabasePopulator(new ClassPathResource("org/springframework/session/jdbc/schema-h2.sql"))
			.execute(new DriverManagerDataSource(this.url));
	}

	@Override
	SpringApplicationBuilder application() {
		return super.application().sources(Sessions.class).properties("sessions.url=" + this.url);
	}

	@Test
	@Override
	void refreshedTokensAreKeptIfTheSessionIdChangesDuringTheRefresh() {
		logIn(1);
		String original = this.cookie;
		Gate provider = closeGate("refresh1");
		CompletableFuture<?> request = send(0, "/token/bean");
		provider.awaitArrival();
		navigate("/rename");
		provider.open();
		request.join();
		// Spring Session JDBC restores the old ID when the slow request ends.
		this.cookie = original;
		assertNewToken();
	}

	/** Runs last, because it stops the only server. */
	@Test
	@Order(Order.DEFAULT + 1)
	void loginsWorkButRefreshesFailWhileTheClusterIsUnavailable() {
		logIn(1);
		this.instances.remove(0).close();
		Cluster cluster = this.instances.get(0).getBean(Cluster.class);
		await().atMost(TIMEOUT).until(() -> cluster.view().status() != ClusterStatus.AVAILABLE);
		assertThat(send(0, "/token/bean").join().statusCode()).isEqualTo(503);
		logIn(3600);
		assertThat(send(0, "/token/bean").join().body()).isEqualTo("old");
	}

	@EnableJdbcHttpSession
	static class Sessions {

		@Bean
		DataSource dataSource(@Value("${sessions.url}") String url) {
			return new DriverManagerDataSource(url);
		}

		@Bean
		JdbcTransactionManager transactionManager(DataSource dataSource) {
			return new JdbcTransactionManager(dataSource);
		}

		/** Replaces Spring Boot's module, which this module must not depend on. */
		@Bean
		SessionRepositoryCustomizer<JdbcIndexedSessionRepository> saveMode(
				@Value("${spring.session.jdbc.save-mode:ON_SET_ATTRIBUTE}") SaveMode mode) {
			return (repository) -> repository.setSaveMode(mode);
		}

	}

}
