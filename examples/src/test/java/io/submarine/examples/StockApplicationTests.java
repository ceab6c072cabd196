package io.submarine.examples;

import java.util.stream.IntStream;

import io.submarine.examples.fencing.StockApplication;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.startsWith;
import static org.mockito.BDDMockito.willAnswer;

@SpringBootTest(classes = StockApplication.class, webEnvironment = WebEnvironment.RANDOM_PORT)
@DirtiesContext
class StockApplicationTests {

	@LocalServerPort
	private int port;

	@MockitoSpyBean
	private JdbcClient jdbc;

	@Test
	void concurrentRestockRequestsLoseNoUpdate() {
		assertThat(IntStream.range(0, 20).parallel().mapToObj((i) -> restock(1)))
			.containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, 20).boxed().toList());
	}

	@Test
	void writeWithAStaleFencingTokenIsRejectedWith409() {
		// Simulates the next lock holder updating the row between this holder's read and
		// write.
		willAnswer((call) -> {
			this.jdbc.sql("update stock set fence = fence + 1, amount = 50 where item = 2").update();
			return call.callRealMethod();
		}).given(this.jdbc).sql(startsWith("update stock set amount"));

		assertThatExceptionOfType(HttpClientErrorException.Conflict.class).isThrownBy(() -> restock(2));
		assertThat(this.jdbc.sql("select amount from stock where item = 2").query(Integer.class).single())
			.isEqualTo(50);
	}

	@Test
	void unknownItemIsNotFound() {
		assertThatExceptionOfType(HttpClientErrorException.NotFound.class).isThrownBy(() -> restock(4));
	}

	private Integer restock(long item) {
		return RestClient.create("http://127.0.0.1:" + this.port)
			.post()
			.uri("/stock/{item}?amount=1", item)
			.retrieve()
			.body(Integer.class);
	}

}
