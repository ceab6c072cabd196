package io.submarine.cluster.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember.State;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.actuator.endpoint.ClusterEndpoint;
import io.submarine.cluster.internal.actuator.metrics.ClusterMetrics;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.lock.LeadershipEvent;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.InBothModes.Mode;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@Tag("server")
@InBothModes
class LockAutoConfigurationTests {

	@RegisterExtension
	final Instances instances = new Instances();

	@Test
	void shutdownAbortsPendingAcquisitionsButKeepsHeldLocksDuringBeanDestruction() {
		ConfigurableApplicationContext context = this.instances.start(EarlyAndLate.class);
		EarlyAndLate bean = context.getBean(EarlyAndLate.class);
		await().until(() -> bean.worker.getState() == Thread.State.TIMED_WAITING);
		context.close();
		assertThat(bean.waitHasEnded).isTrue();
		assertThat(bean.heldAtTheEnd).isTrue();
	}

	@Test
	void interpreterIsDrainedAndRegistersAgainAfterItsStartupLockWasReleased() {
		Cluster server = this.instances.start().getBean(Cluster.class);
		ConfigurableApplicationContext interpreter;
		try (ClusterLock lock = server.locks().acquire("interpreter/client-1")) {
			interpreter = this.instances.start(Object.class, "submarine.interpreter.server=127.0.0.1:1",
					"submarine.interpreter.start-id=" + lock.key(), "submarine.interpreter.fencing=" + lock.token());
			awaitState(server, State.UP);
		}
		interpreter.getBean(Cluster.class).drain(Duration.ofSeconds(30));
		awaitState(server, State.DRAINING);
		interpreter.stop();
		await().until(() -> server.members().find("client-1").isEmpty());
		interpreter.start();
		awaitState(server, State.UP);
	}

	private static void awaitState(Cluster observer, State state) {
		await()
			.until(() -> observer.members().find("client-1").filter((member) -> member.state() == state).isPresent());
	}

	@Test
	void electionLeadershipMovesWhenTheLeaderIsDrainedOrShutDown() {
		ConfigurableApplicationContext server = candidate(true);
		ConfigurableApplicationContext client = candidate(false);
		Imports ofClient = client.getBean(Imports.class);
		server.getBean(Cluster.class).drain(Duration.ofSeconds(30));
		assertThat(server.getBean(Imports.class).leading).containsExactly(true, false);
		await().until(() -> ofClient.leading.contains(true));
		server.getBean(Cluster.class).undrain();
		await().until(() -> server.getBean(LeaderElection.class).leader().equals(Optional.of("client-1")));
		client.close();
		assertThat(ofClient.leading).containsExactly(false, true, false);
		await().until(server.getBean(LeaderElection.class)::isLeader);
	}

	@Test
	void restartedContextRejoinsTheLeaderElection() {
		ConfigurableApplicationContext context = candidate(true);
		context.stop();
		assertThatNotApplied(Reason.SERVER_UNAVAILABLE)
			.isThrownBy(() -> context.getBean(ClusterLocks.class).acquire("x"));
		context.start();
		await().until(() -> context.getBean(Imports.class).leading.equals(List.of(true, false, true)));
	}

	@Test
	void lazilyInitializedApplicationIsElectedAndResignsWhenItsListenerThrows() {
		FailsOnce listener = this.instances.start(FailsOnce.class).getBean(FailsOnce.class);
		await().until(() -> listener.leading.equals(List.of(true, false, true)));
	}

	@Test
	void acquiringALockFailsWithNoQuorumWhenTheServerIsDown() {
		assumeTrue(this.instances.mode() == Mode.SERVER_LIST, "In database mode, a client needs no server");
		ConfigurableApplicationContext server = this.instances.start();
		ClusterLocks locks = this.instances.start(Object.class, "submarine.cluster.operation-timeout=500ms")
			.getBean(ClusterLocks.class);
		server.close();
		assertThatNotApplied(Reason.NO_QUORUM).isThrownBy(() -> locks.acquire("x"))
			.withMessageStartingWith("Lock 'x' was not acquired. Cause: ");
		assertThatNotApplied(Reason.NO_QUORUM).isThrownBy(() -> locks.tryAcquire("y", Duration.ZERO));
	}

	@Test
	void endpointAndMetricsReportHeldLocksAndWaiters() {
		ClusterInstance server = candidate(true).getBean(ClusterInstance.class);
		Cluster client = candidate(false).getBean(Cluster.class);
		SimpleMeterRegistry meters = new SimpleMeterRegistry();
		new ClusterMetrics(List.of(ClusterParts.of(server, List.of(server))), null).bindTo(meters);
		ClusterLock lock = server.locks().acquire("orders/7");
		assertThat(server.locks().tryAcquire("orders/7", Duration.ZERO)).isNull();
		for (Cluster cluster : List.of(server, client)) {
			// The endpoint reads locally, and a client in database mode has its own
			// state.
			cluster.metadata().get("latest", String.class);
			JsonNode page = locks(cluster, null);
			assertThat(page.get("total").asInt()).isEqualTo(2);
			assertThat(page.get("locks").toString()).contains(
					"\"name\":\"imports\",\"purpose\":\"election\",\"holder\":\"" + server.view().self(),
					"\"waiting\":1,\"waiters\":[\"client-1\"]");
			assertThat(locks(cluster, page.get("next").asString()).at("/locks/0/token").asLong())
				.isEqualTo(lock.token());
		}
		assertThat(meters.get("submarine.cluster.locks.held").gauge().value()).isEqualTo(2);
		assertThat(meters.get("submarine.cluster.election.leading").tag("election", "imports").gauge().value()).isOne();
		await().until(() -> meters.get("submarine.cluster.locks.wait").tag("outcome", "TAKEN").timer().count() == 1);
		this.instances.endLeaseOf("imports");
		await().until(() -> meters.get("submarine.cluster.locks.lost").functionCounter().count() == 2);
		assertThat(meters.get("submarine.cluster.election.leading").gauge().value()).isZero();
	}

	private static JsonNode locks(Cluster cluster, String after) {
		return JsonMapper.shared()
			.valueToTree(new ClusterEndpoint(List.of(ClusterParts.of(cluster, List.of((ClusterInstance) cluster))),
					ClusterEndpoint.ShowEntries.KEYS, null)
				.look(cluster.name(), "locks", 1, after, null, null));
	}

	private ConfigurableApplicationContext candidate(boolean leads) {
		ConfigurableApplicationContext context = this.instances.start(Imports.class);
		await().until(() -> context.getBean(Imports.class).leading.equals(List.of(leads)));
		return context;
	}

	static class Imports {

		final List<Boolean> leading = new CopyOnWriteArrayList<>();

		@Bean
		LeaderElection election(ClusterLocks locks) {
			return locks.election("imports");
		}

		@Order(1)
		@EventListener(condition = "!#event.leader()")
		void failToStop(LeadershipEvent event) {
			throw new IllegalStateException("keeps the event from no other listener");
		}

		@Order(2)
		@EventListener
		void on(LeadershipEvent event) {
			this.leading.add(event.leader());
		}

	}

	static class FailsOnce extends Imports {

		@Bean
		static LazyInitializationBeanFactoryPostProcessor lazy() {
			return new LazyInitializationBeanFactoryPostProcessor();
		}

		@Order(3)
		@EventListener
		void failToStart(LeadershipEvent event) {
			if (this.leading.size() == 1) {
				throw new IllegalStateException("cannot start");
			}
		}

	}

	static class EarlyAndLate implements DisposableBean {

		private final ClusterLock lock;

		final Thread worker;

		boolean heldAtTheEnd;

		boolean waitHasEnded;

		EarlyAndLate(ClusterLocks locks) {
			this.lock = locks.acquire("migration");
			this.worker = new Thread(new FutureTask<>(() -> locks.acquire("migration")));
			this.worker.start();
		}

		@Override
		public void destroy() throws InterruptedException {
			this.worker.join(10_000);
			this.waitHasEnded = !this.worker.isAlive();
			this.heldAtTheEnd = this.lock.isHeld();
			this.lock.close();
		}

	}

}
