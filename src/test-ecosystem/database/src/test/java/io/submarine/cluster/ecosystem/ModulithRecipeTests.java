package io.submarine.cluster.ecosystem;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.lock.ClusterLocked;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.annotation.Import;
import org.springframework.modulith.events.ApplicationModuleListener;
import org.springframework.modulith.events.FailedEventPublications;
import org.springframework.modulith.events.ResubmissionOptions;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs the Spring Modulith recipe. Instead of waiting for minutes, the test backdates the
 * event publication and calls the job's method.
 */
@SpringBootTest(classes = ModulithRecipeTests.Application.class,
		properties = { "spring.modulith.events.staleness.published=5m",
				"spring.modulith.events.staleness.processing=5m", "spring.modulith.events.staleness.resubmitted=5m",
				"spring.modulith.events.staleness.check-interval=200ms" })
class ModulithRecipeTests extends PostgresTestSupport {

	private static final AtomicInteger calls = new AtomicInteger();

	private static final CompletableFuture<Boolean> shipped = new CompletableFuture<>();

	@Test
	void slowListenerHandlesTheEventOfACrashedInstanceOnce(@Autowired Shipping shipping, CapturedOutput output) {
		// This is the row that an instance leaves behind if it crashes in the listener.
		this.jdbc.sql("""
				insert into event_publication
				(id, listener_id, event_type, serialized_event, publication_date, status, completion_attempts)
				values (gen_random_uuid(), ?, ?, '{"orderId":7}', now() - interval '1 hour', 'PROCESSING', 1)""")
			.params("%s.onOrderPlaced(%s)".formatted(Shipping.class.getName(), OrderPlaced.class.getName()),
					OrderPlaced.class.getName())
			.update();
		try {
			awaitPublication("status = 'FAILED'");
			shipping.resubmitFailedEvents();
			await().atMost(LIMIT).until(() -> calls.get() == 1);

			// The running retry is marked as failed, but the filter skips it.
			awaitPublication("status = 'FAILED'");
			shipping.resubmitFailedEvents();
			assertThat(this.jdbc.sql("select completion_attempts from event_publication").query(Integer.class).single())
				.isEqualTo(2);

			// If the listener takes longer than the cutoff, the lock rejects the retry.
			this.jdbc.sql("update event_publication set last_resubmission_date = publication_date").update();
			shipping.resubmitFailedEvents();
			await().atMost(LIMIT).until(() -> output.getAll().contains("LockTimeoutException"));
		}
		finally {
			shipped.complete(true);
		}
		awaitPublication("completion_date is not null");
		assertThat(calls).hasValue(1);
	}

	private void awaitPublication(String condition) {
		await().atMost(LIMIT)
			.until(() -> this.jdbc.sql("select " + condition + " from event_publication")
				.query(Boolean.class)
				.single());
	}

	record OrderPlaced(long orderId) {
	}

	static class Shipping {

		@Autowired
		private FailedEventPublications publications;

		@Scheduled(fixedDelayString = "1m", scheduler = "clusterScheduler")
		void resubmitFailedEvents() {
			Instant cutoff = Instant.now().minus(Duration.ofMinutes(5));
			this.publications.resubmit(ResubmissionOptions.defaults().withFilter((publication) -> {
				Instant lastAttempt = publication.getLastResubmissionDate();
				return lastAttempt == null || lastAttempt.isBefore(cutoff);
			}));
		}

		@ApplicationModuleListener
		@ClusterLocked(name = "shipping", key = "#event.orderId()", acquireTimeout = "0")
		public void onOrderPlaced(OrderPlaced event) {
			ship(event.orderId());
		}

		private void ship(long orderId) {
			assertThat(orderId).isEqualTo(7);
			calls.incrementAndGet();
			shipped.join();
		}

	}

	@EnableAutoConfiguration
	@EnableScheduling
	@Import(Shipping.class)
	static class Application {

	}

}
