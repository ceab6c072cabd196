package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterStatusChangedEvent;
import io.submarine.cluster.LeaderChangedEvent;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.member.ClusterMemberCustomizer;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.metadata.ClusterLease;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.WriteOptions;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.event.EventListener;

import static io.submarine.cluster.autoconfigure.EventMembers.await;
import static io.submarine.cluster.autoconfigure.EventMembers.client;
import static io.submarine.cluster.autoconfigure.EventMembers.server;
import static org.assertj.core.api.Assertions.assertThat;

/** The cluster can be used as soon as it can be injected. */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class ClusterUseDuringBeanCreationTests {

	private static final String LONG_TIMEOUT = "submarine.cluster.operation-timeout=60s";

	@TempDir
	Path directory;

	@Test
	void beanConstructorCanAcquireALeaseOnServersAndClients() {
		int port = FreePorts.next();
		server(this.directory, port).withPropertyValues(LONG_TIMEOUT).withBean(Election.class).run((server) -> {
			assertThat(server.getBean(Election.class).lease.isHeld()).isTrue();
			client(port, "candidate").withPropertyValues(LONG_TIMEOUT)
				.withBean(Election.class)
				.run((client) -> assertThat(client.getBean(Election.class).lease.isHeld()).isTrue());
		});
	}

	@Test
	void beanConstructorCanListMembersAndWaitForAReadOnAnotherThread() {
		server(this.directory, FreePorts.next()).withPropertyValues(LONG_TIMEOUT)
			.withBean(Reader.class)
			.run((server) -> assertThat(server).hasNotFailed());
	}

	@Test
	void clusterFormsWhileEveryServerIsWaitingForItInABeanConstructor() {
		List<Integer> ports = IntStream.range(0, 3).mapToObj((i) -> FreePorts.next()).toList();
		String servers = "submarine.server.addr=127.0.0.1:%s,127.0.0.1:%s,127.0.0.1:%s".formatted(ports.toArray());
		CountDownLatch started = new CountDownLatch(3);
		List<CompletableFuture<Void>> runs = ports.stream()
			.map((port) -> CompletableFuture.runAsync(() -> server(this.directory.resolve("" + port), port)
				.withPropertyValues(LONG_TIMEOUT, servers, "submarine.cluster.self=127.0.0.1:" + port)
				.withBean(Election.class)
				.run((server) -> {
					assertThat(server).hasNotFailed();
					started.countDown();
					assertThat(started.await(60, TimeUnit.SECONDS)).isTrue();
				}), (task) -> new Thread(task, "server-" + port).start()))
			.toList();
		runs.forEach(CompletableFuture::join);
	}

	@Test
	void listenerReceivesAStatusChangeThatOccurredBeforeItsBeanWasCreated() {
		server(this.directory, FreePorts.next()).withPropertyValues(LONG_TIMEOUT)
			.withBean(Election.class)
			.withBean(Statuses.class)
			.run((server) -> await()
				.until(() -> server.getBean(Statuses.class).heard.contains(ClusterStatus.AVAILABLE)));
	}

	@Test
	void listenerExceptionsAreLoggedAndDoNotFailStartup(CapturedOutput log) {
		server(this.directory, FreePorts.next()).withPropertyValues(LONG_TIMEOUT)
			.withBean(Election.class)
			.withBean(Throwing.class)
			.run((server) -> {
				assertThat(server).hasNotFailed();
				await().untilAsserted(() -> assertThat(log)
					.containsPattern("ERROR.* listener failed to handle the cluster event ClusterStatusChangedEvent")
					.containsPattern("ERROR.* listener failed to handle the cluster event LeaderChangedEvent"));
			});
	}

	@Test
	void memberListenersAndCustomizersCanDependOnClusterBeans() {
		server(this.directory, FreePorts.next()).withBean(Joined.class).withBean(Zone.class).run((server) -> {
			assertThat(server).hasNotFailed();
			await().until(() -> server.getBean(Joined.class).zones.contains("a"));
		});
	}

	static class Joined {

		final List<String> zones = new CopyOnWriteArrayList<>();

		private final ClusterMembers members;

		Joined(ClusterMembers members) {
			this.members = members;
		}

		@EventListener
		void on(MemberEvent event) {
			this.members.find(event.member().id()).ifPresent((member) -> this.zones.add(member.attribute("zone")));
		}

	}

	record Zone(ClusterEventPublisher events) implements ClusterMemberCustomizer {

		@Override
		public void customize(Map<String, String> attributes) {
			attributes.put("zone", "a");
		}

	}

	static class Throwing {

		@EventListener
		void on(ClusterStatusChangedEvent event) {
			throw new UnsupportedOperationException();
		}

		@EventListener
		void on(LeaderChangedEvent event) {
			throw new IllegalStateException();
		}

	}

	static class Election {

		final ClusterLease lease;

		Election(ClusterMetadataOperations metadata) {
			this.lease = metadata.leases().hold(Duration.ofMinutes(5));
			metadata.put("leaders/reports", "me", WriteOptions.lease(this.lease.id()));
		}

	}

	static class Reader {

		Reader(ClusterMetadataOperations metadata, ClusterMembers members) {
			assertThat(members.list()).isEmpty();
			assertThat(CompletableFuture
				.supplyAsync(() -> metadata.get("settings", String.class), Thread.ofPlatform()::start)
				.join()).isEmpty();
		}

	}

	static class Statuses {

		final List<ClusterStatus> heard = new CopyOnWriteArrayList<>();

		@EventListener
		void on(ClusterStatusChangedEvent event) {
			this.heard.add(event.status());
		}

	}

}
