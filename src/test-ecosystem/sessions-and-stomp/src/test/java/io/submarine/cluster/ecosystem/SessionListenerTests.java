package io.submarine.cluster.ecosystem;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.internal.integration.localstate.Finding;
import io.submarine.cluster.internal.integration.localstate.LocalStateReport;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.stereotype.Component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the advice for session listeners, which are called on every instance. */
class SessionListenerTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private final String address = "127.0.0.1:" + FreePorts.next();

	@TempDir
	Path directory;

	@Test
	void listenersAreReportedAndAnElectionLetsOnlyOneOfThemAct() {
		try (ConfigurableApplicationContext first = start("server");
				ConfigurableApplicationContext second = start("client")) {
			assertThat(await().atMost(LIMIT)
				.until(second.getBean(LocalStateReport.class)::findings, Optional::isPresent)
				.orElseThrow()).extracting(Finding::id)
				.filteredOn((id) -> id.startsWith("session-listener"))
				.containsExactly("session-listener:audit", "session-listener:lambda", "session-listener:shop");
			List<ConfigurableApplicationContext> both = List.of(first, second);
			await().atMost(LIMIT)
				.until(() -> both.stream().anyMatch((context) -> context.getBean(LeaderElection.class).isLeader()));
			SessionRepository<?> sessions = second.getBean(SessionRepository.class);
			// Events are delivered in order, so the second event shows that all listeners
			// have handled the first one.
			String id = createAndDelete(sessions);
			createAndDelete(sessions);
			await().atMost(LIMIT)
				.until(() -> both.stream().allMatch((context) -> context.getBean(Shop.class).deleted.get() == 2));
			assertThat(both).flatMap((context) -> context.getBean(SessionAudit.class).records).containsOnlyOnce(id);
		}
	}

	private static <S extends Session> String createAndDelete(SessionRepository<S> sessions) {
		S session = sessions.createSession();
		session.setAttribute("owner", "ann");
		sessions.save(session);
		sessions.deleteById(session.getId());
		return session.getId();
	}

	private ConfigurableApplicationContext start(String role) {
		return new SpringApplicationBuilder(Shop.class, SessionAudit.class)
			.properties("spring.application.name=shop", "server.port=0", "server.address=127.0.0.1",
					"server.shutdown=immediate", "submarine.server.addr=" + this.address,
					"submarine.cluster.role=" + role, "submarine.cluster.data-dir=" + this.directory,
					"submarine.cluster.await-quorum=60s", "submarine.cluster.operation-timeout=30s")
			.run();
	}

	@EnableAutoConfiguration
	@Component("shop")
	static class Shop {

		final AtomicInteger deleted = new AtomicInteger();

		@Bean
		ApplicationListener<SessionDeletedEvent> lambda() {
			return (event) -> {
			};
		}

		@EventListener(SessionDeletedEvent.class)
		void count() {
			this.deleted.incrementAndGet();
		}

	}

}
