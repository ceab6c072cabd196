package io.submarine.cluster.autoconfigure;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.testing.Certificates;
import io.submarine.cluster.testing.FreePorts;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Tests mutual authentication between three servers and their clients. */
@Tag("server")
class SecuredClusterTests {

	private static final String OLD = "submarine.cluster.security.secret=the-old-secret-of-the-test-cluster";

	private static final String NEW = "submarine.cluster.security.secret=the-new-secret-of-the-test-cluster";

	private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

	private final int[] ports = IntStream.range(0, 3).map((server) -> FreePorts.next()).toArray();

	@TempDir
	Path directory;

	@AfterEach
	void closeAll() {
		this.contexts.forEach(ConfigurableApplicationContext::close);
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void clientWithTheWrongSecretCannotWriteAndLogsOneWarning(CapturedOutput log) {
		List<ConfigurableApplicationContext> servers = servers(OLD);
		assertThatNotApplied(Reason.NO_QUORUM).isThrownBy(() -> client(NEW).put("a", "1"));
		assertThat(log.getAll()).containsOnlyOnce("Could not establish a secure connection because server")
			.containsOnlyOnce("UNAVAILABLE: all servers reject")
			.doesNotContain("secret-of-the-test-cluster");
		assertThat(log.getAll().lines().filter((line) -> line.contains("in common with this instance")))
			.as("the warning, and the status with what to do")
			.hasSize(2);
		assertThat(log.getAll().lines().filter((line) -> line.contains("Closed a connection from 127.0.0.1")))
			.hasSizeBetween(1, 3);
		ClusterMetadataOperations member = client(OLD);
		assertThat(member.get("a", String.class)).isEmpty();
		member.put("a", "2");
		assertThat(servers.stream()
			.mapToLong((server) -> server.getBean(MonitoredServer.class)
				.stats()
				.port()
				.refused()
				.get(ConnectionRefusal.UNPROVEN))
			.sum()).isPositive();
	}

	@Test
	void awaitQuorumFailsEarlyWhenAllServersRejectTheSecret() {
		servers(OLD);
		assertThatException().isThrownBy(
				() -> start(new String[] { NEW }, "submarine.cluster.role=client", "submarine.cluster.await-quorum=1h"))
			.satisfies((failure) -> {
				FailureAnalysis analysis = new ClusterFailureAnalyzer().analyze(failure);
				assertThat(analysis).isNotNull();
				assertThat(analysis.getDescription()).contains("in common with this instance");
				assertThat(analysis.getAction()).startsWith("Configure this instance with the same secret");
			});
	}

	@Test
	void noWriteFailsWhileTheSecretIsRotated() throws Exception {
		Path file = Files.writeString(this.directory.resolve("secrets"), "the-old-secret-of-the-test-cluster\n");
		String property = "submarine.cluster.security.secret-file=" + file;
		servers(property);
		try (Load load = new Load(client(property))) {
			Files.writeString(file, "the-new-secret-of-the-test-cluster\nthe-old-secret-of-the-test-cluster\n");
			await().until(() -> isServed(NEW));
			Files.writeString(file, "the-new-secret-of-the-test-cluster\n");
			await().until(() -> isRejectedByAll(OLD));
			assertThat(isServed(OLD)).isFalse();
			load.assertNoneFailed();
		}
	}

	@Test
	void noWriteFailsWhileCertificatesAndTheirAuthorityAreRotated() throws Exception {
		Certificates old = new Certificates();
		Certificates next = new Certificates();
		Path server = this.directory.resolve("server");
		Path client = this.directory.resolve("client");
		servers(Certificates.write(server, old.server(), old));
		try (Load load = new Load(client(Certificates.write(client, old.client(), old)))) {
			Certificates.write(client, old.client(), old, next);
			Certificates.write(server, old.server(), old, next);
			String[] newcomer = Certificates.write(this.directory.resolve("new"), next.client(), old, next);
			await().until(() -> isServed(newcomer));
			Certificates.write(client, next.client(), next);
			Certificates.write(server, next.server(), next);
			String[] straggler = Certificates.write(this.directory.resolve("late"), old.client(), old, next);
			await().until(() -> isRejectedByAll(straggler));
			assertThat(isServed(straggler)).isFalse();
			assertThat(isServed(newcomer)).isTrue();
			load.assertNoneFailed();
		}
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60));
	}

	/** Returns whether a new client with the given properties can write. */
	private boolean isServed(String... properties) {
		try {
			client(properties).put("new", "here");
			return true;
		}
		catch (NotAppliedException ex) {
			return false;
		}
		finally {
			this.contexts.remove(this.contexts.size() - 1).close();
		}
	}

	/**
	 * Returns whether all servers reject a new client. This check avoids writing, because
	 * a write waits for its whole timeout if only the leader rejects the client.
	 */
	private boolean isRejectedByAll(String... properties) {
		try {
			start(properties, "submarine.cluster.role=client", "submarine.cluster.await-quorum=20s").close();
			return false;
		}
		catch (RuntimeException ex) {
			assertThat(ex).hasStackTraceContaining("all servers reject");
			return true;
		}
	}

	private List<ConfigurableApplicationContext> servers(String... properties) {
		return IntStream.range(0, 3)
			.mapToObj((server) -> start(properties, "submarine.cluster.self=127.0.0.1:" + this.ports[server],
					"submarine.cluster.data-dir=" + this.directory.resolve("server-" + server)))
			.toList();
	}

	private ClusterMetadataOperations client(String... properties) {
		return start(properties, "submarine.cluster.role=client", "submarine.cluster.operation-timeout=20s")
			.getBean(ClusterMetadataOperations.class);
	}

	private ConfigurableApplicationContext start(String[] properties, String... more) {
		String addresses = IntStream.of(this.ports)
			.mapToObj((port) -> "127.0.0.1:" + port)
			.collect(Collectors.joining(","));
		ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.NONE)
			.properties("submarine.server.addr=" + addresses, "submarine.cluster.election-timeout=3s")
			.properties(properties)
			.properties(more)
			.run();
		this.contexts.add(context);
		return context;
	}

	/** Writes continuously on a background thread and records failures. */
	private static final class Load implements AutoCloseable {

		private static final long PAUSE_NANOS = 1_000_000;

		private final AtomicLong written = new AtomicLong();

		private final List<RuntimeException> failures = new CopyOnWriteArrayList<>();

		private final Thread thread;

		private volatile boolean ended;

		private Load(ClusterMetadataOperations client) {
			this.thread = new Thread(() -> {
				while (!this.ended) {
					try {
						client.put("load", this.written.incrementAndGet());
						LockSupport.parkNanos(PAUSE_NANOS);
					}
					catch (RuntimeException ex) {
						this.failures.add(ex);
					}
				}
			});
			this.thread.start();
		}

		private void assertNoneFailed() {
			long before = this.written.get();
			await().until(() -> this.written.get() > before + 10);
			assertThat(this.failures).isEmpty();
		}

		@Override
		public void close() {
			this.ended = true;
			await().until(() -> !this.thread.isAlive());
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ SslAutoConfiguration.class, ClusterAutoConfiguration.class })
	static class Application {

	}

}
