package io.submarine.examples.settings;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.autoconfigure.ClusterCustomizer;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskHandler;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest
class IsolatedTests {

	@Test
	void clusterHasARandomNameInTheDatabase(@Autowired Cluster cluster, @Autowired JdbcTemplate database) {
		cluster.metadata().put("key", 1);
		assertThat(database.queryForList("SELECT DISTINCT name FROM submarine_log", String.class)).singleElement()
			.asString()
			.matches("submarine-server/test-[-0-9a-f]{36}-submarine-server");
	}

	@Test
	void taskRuns(@Autowired Cluster cluster, @Autowired Greeter greeter) {
		cluster.tasks().enqueue(Task.of("greet", "world"));
		assertThat(greeter.greeted).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("world");
	}

	@TestConfiguration(proxyBeanMethods = false)
	static class Greeter {

		final CompletableFuture<String> greeted = new CompletableFuture<>();

		@Bean
		ClusterCustomizer customizer() {
			return (options) -> options.setWatchThreads(8);
		}

		@TaskHandler("greet")
		void greet(String name) {
			this.greeted.complete(name);
		}

	}

}
