package io.submarine.docs.jobs;

import java.time.Duration;

import io.submarine.cluster.job.ClusterJobs;
import io.submarine.docs.ExampleDatabase;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the first example of {@code docs/jobs.md}. */
@SpringBootTest(classes = CartCleanupTests.Application.class)
@DirtiesContext
class CartCleanupTests {

	@Test
	void methodIsRegisteredAsAClusterJob(@Autowired ClusterJobs jobs) {
		await().atMost(Duration.ofSeconds(30))
			.untilAsserted(() -> assertThat(jobs.list()).singleElement()
				.satisfies((job) -> assertThat(job.name()).endsWith(".deleteExpiredCarts")));
	}

	@Test
	void jobDeletesOnlyExpiredCarts(@Autowired JdbcClient jdbc, @Autowired CartCleanup cleanup) {
		jdbc.sql("create table cart (id bigint, expires_at timestamp with time zone)").update();
		jdbc.sql("insert into cart values (1, dateadd(hour, -1, now())), (2, dateadd(hour, 1, now()))").update();
		cleanup.deleteExpiredCarts();
		assertThat(jdbc.sql("select id from cart").query(Long.class).list()).containsExactly(2L);
	}

	@EnableAutoConfiguration
	@EnableScheduling
	@Import({ CartCleanup.class, ExampleDatabase.class })
	static class Application {

	}

}
