package io.submarine.docs.caches;

import java.math.BigDecimal;
import java.time.Duration;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.docs.ExampleDatabase;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the complete example of {@code docs/caches.md} on two instances. */
@SpringBootTest(classes = { PriceServiceTests.Application.class, ExampleDatabase.class },
		properties = PriceServiceTests.CACHES, webEnvironment = SpringBootTest.WebEnvironment.NONE)
@DirtiesContext
class PriceServiceTests {

	static final String CACHES = "submarine.cluster.caches=prices";

	private static final Duration WAIT = Duration.ofSeconds(30);

	@Test
	void changeOnAnotherInstanceEvictsTheCachedPrice(@Autowired JdbcClient jdbc, @Autowired PriceService prices,
			@Autowired Cluster cluster, @Autowired ClusterMembers members) {
		jdbc.sql("create table product (id bigint, price decimal(10, 2))").update();
		jdbc.sql("insert into product values (1, 5)").update();
		try (ConfigurableApplicationContext other = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.NONE)
			.initializers((context) -> context.getBeanFactory().registerSingleton("jdbcClient", jdbc))
			.properties(CACHES, "submarine.cluster.role=client",
					"submarine.server.addr=" + cluster.server().orElseThrow().address())
			.run()) {
			// An instance registers as a member only after its listeners have started.
			await().atMost(WAIT).until(() -> members.list().size() == 2);
			assertThat(prices.getPrice(1)).isEqualByComparingTo("5");
			jdbc.sql("update product set price = 7").update();
			assertThat(prices.getPrice(1)).isEqualByComparingTo("5");

			other.getBean(PriceService.class).changePrice(1, BigDecimal.TEN);
			await().atMost(WAIT).untilAsserted(() -> assertThat(prices.getPrice(1)).isEqualByComparingTo("10"));
		}
	}

	@EnableAutoConfiguration
	@EnableCaching
	@Import(PriceService.class)
	static class Application {

		@Bean
		CacheManager cacheManager() {
			return new ConcurrentMapCacheManager();
		}

	}

}
