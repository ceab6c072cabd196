package io.submarine.cluster.internal.integration.localstate;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ClassUtils;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the finding for the pollers of Spring Integration, and its remedy. */
@Tag("server")
class PollerFindingTests {

	@RegisterExtension
	final Instances instances = new Instances(LocalStateAutoConfiguration.class, ClassUtils.resolveClassName(
			"io.submarine.cluster.internal.integration.lockregistry.ClusterLockRegistryAutoConfiguration", null));

	@Test
	void onlyTheAdapterWithoutARoleIsReportedAndPollsOnEveryInstance() {
		List<ConfigurableApplicationContext> both = List.of(this.instances.start(Flows.class),
				this.instances.start(Flows.class));
		assertThat(both.get(1).getBean(LocalStateReport.class).inspect()).extracting(Finding::id)
			.containsExactly("poller:everywhere");
		await().until(() -> both.stream().anyMatch((context) -> context.getBean(Flows.class).electedPolls.get() > 3));
		assertThat(both)
			.allMatch((context) -> context.getBean("everywhere", SourcePollingChannelAdapter.class).isRunning());
		assertThat(both).filteredOn((context) -> context.getBean(Flows.class).electedPolls.get() > 0).hasSize(1);
	}

	@EnableIntegration
	static class Flows {

		private static final Duration PERIOD = Duration.ofMillis(20);

		final AtomicInteger electedPolls = new AtomicInteger();

		@Bean
		IntegrationFlow localFlow() {
			return IntegrationFlow
				.fromSupplier(() -> 1, (adapter) -> adapter.id("everywhere").poller(Pollers.fixedDelay(PERIOD)))
				.nullChannel();
		}

		@Bean
		IntegrationFlow electedFlow() {
			return IntegrationFlow
				.fromSupplier(this.electedPolls::incrementAndGet,
						(adapter) -> adapter.poller(Pollers.fixedDelay(PERIOD)).autoStartup(false).role("importer"))
				.nullChannel();
		}

		@Bean
		LockRegistryLeaderInitiator initiator(LockRegistry<?> locks) {
			return new LockRegistryLeaderInitiator(locks, new DefaultCandidate(null, "importer"));
		}

	}

}
