package io.submarine.cluster.ecosystem;

import java.nio.file.Path;

import javax.sql.DataSource;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.testing.PostgresServer;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Hibernate manages the schema that also contains the tables of database mode. */
@ExtendWith(OutputCaptureExtension.class)
class SchemaGenerationTests {

	@TempDir
	private Path directory;

	@Test
	void clusterDataInTheDatabaseSurvivesEveryHibernateDdlAutoMode(CapturedOutput log) {
		assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
		try (PostgresServer postgres = PostgresServer.start()) {
			String url = postgres.createDatabase();
			instance(url, "create-drop").run((context) -> context.getBean(Cluster.class).metadata().put("kept", true));
			for (String action : new String[] { "create", "update", "validate" }) {
				instance(url, action).run((context) -> {
					assertThat(context.getBean(Cluster.class).metadata().get("kept", Boolean.class)).contains(true);
					assertThat(
							new JdbcTemplate(context.getBean(DataSource.class)).queryForList("SELECT * FROM invoice"))
						.isEmpty();
				});
			}
		}
		assertThat(log).doesNotContain("ERROR");
	}

	/** The data directory is empty, so the entries must come from the database. */
	private ApplicationContextRunner instance(String url, String action) {
		return new ApplicationContextRunner().withUserConfiguration(Entities.class)
			.withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class, DataSourceAutoConfiguration.class,
					HibernateJpaAutoConfiguration.class))
			.withPropertyValues("submarine.server.addr=database:shop", "spring.datasource.url=" + url,
					"spring.jpa.hibernate.ddl-auto=" + action, "submarine.cluster.self=127.0.0.1",
					"submarine.cluster.data-dir=" + this.directory.resolve(action));
	}

	@AutoConfigurationPackage
	static class Entities {

	}

	@Entity(name = "Invoice")
	static class Invoice {

		@Id
		int id;

	}

}
