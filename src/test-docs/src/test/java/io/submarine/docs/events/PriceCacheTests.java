package io.submarine.docs.events;

import java.math.BigDecimal;
import java.time.Duration;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.docs.ExampleDatabase;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the complete example of {@code docs/events.md}. */
@SpringBootTest(classes = PriceCacheTests.Application.class)
@DirtiesContext
class PriceCacheTests {

	private static final Duration WAIT = Duration.ofSeconds(30);

	@Test
	void cachedPriceIsReloadedAfterAChangeEventAndAfterMissedEvents(@Autowired JdbcClient jdbc,
			@Autowired PriceCache cache, @Autowired ClusterMembers members) {
		// An instance registers as a member only after its listeners have started.
		await().atMost(WAIT).until(() -> !members.list().isEmpty());
		jdbc.sql("create table product (id bigint, price decimal(10, 2))").update();
		jdbc.sql("insert into product values (1, 5)").update();
		assertThat(cache.getPrice(1)).isEqualByComparingTo("5");

		cache.changePrice(1, BigDecimal.TEN);
		await().atMost(WAIT).untilAsserted(() -> assertThat(cache.getPrice(1)).isEqualByComparingTo("10"));

		jdbc.sql("update product set price = 20").update();
		assertThat(cache.getPrice(1)).isEqualByComparingTo("10");
		cache.onMissedEvents(new FeedGap(1, 1));
		assertThat(cache.getPrice(1)).isEqualByComparingTo("20");
	}

	@EnableAutoConfiguration
	@Import({ PriceCache.class, ExampleDatabase.class })
	static class Application {

	}

}
