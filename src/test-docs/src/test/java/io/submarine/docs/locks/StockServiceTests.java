package io.submarine.docs.locks;

import java.util.Collections;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.submarine.docs.ExampleDatabase;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the complete example of {@code docs/locks.md}. */
@SpringBootTest(classes = StockServiceTests.Application.class)
@DirtiesContext
class StockServiceTests {

	@Test
	void concurrentCallsLoseNoUpdate(@Autowired JdbcClient jdbc, @Autowired StockService stock) throws Exception {
		jdbc.sql("create table stock (item bigint, amount int)").update();
		jdbc.sql("insert into stock values (7, 0)").update();
		ExecutorService threads = Executors.newFixedThreadPool(4);
		try {
			for (Future<Object> call : threads
				.invokeAll(Collections.nCopies(100, Executors.callable(() -> stock.restock(7, 1))))) {
				call.get();
			}
		}
		finally {
			threads.shutdownNow();
		}
		assertThat(jdbc.sql("select amount from stock").query(Integer.class).single()).isEqualTo(100);
	}

	@EnableAutoConfiguration
	@Import({ StockService.class, ExampleDatabase.class })
	static class Application {

	}

}
