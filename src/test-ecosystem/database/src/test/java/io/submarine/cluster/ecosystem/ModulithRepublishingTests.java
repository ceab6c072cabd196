package io.submarine.cluster.ecosystem;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Shows the problem that the local-state finding {@code modulith-republishing} reports.
 */
@SpringBootTest(classes = ModulithRepublishingTests.Application.class, properties = "submarine.cluster.enabled=false")
class ModulithRepublishingTests extends PostgresTestSupport {

	private static final AtomicInteger handled = new AtomicInteger();

	private static final AtomicReference<Runnable> duringFirstCall = new AtomicReference<>();

	@ParameterizedTest
	@CsvSource({ "true, 2", "false, 1" })
	void startingInstanceRepeatsARunningListenerOnlyIfItRepublishesEvents(boolean republishes, int expected,
			@Autowired ApplicationContext first) {
		handled.set(0);
		duringFirstCall.set(() -> new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties("submarine.cluster.enabled=false",
					"spring.datasource.url=" + first.getEnvironment().getProperty("spring.datasource.url"),
					"spring.modulith.events.republish-outstanding-events-on-restart=" + republishes)
			.run()
			.close());
		first.getBean(TransactionTemplate.class)
			.executeWithoutResult((status) -> first.publishEvent(new OrderPlaced(7)));
		assertThat(handled).hasValue(expected);
	}

	record OrderPlaced(long orderId) {
	}

	static class Shipping {

		@TransactionalEventListener
		public void onOrderPlaced(OrderPlaced event) {
			Runnable task = duringFirstCall.getAndSet(null);
			if (task != null) {
				task.run();
			}
			handled.incrementAndGet();
		}

	}

	@EnableAutoConfiguration
	@Import(Shipping.class)
	static class Application {

	}

}
