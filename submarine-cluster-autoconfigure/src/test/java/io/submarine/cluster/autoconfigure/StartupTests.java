package io.submarine.cluster.autoconfigure;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.workbench.ShutdownRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.SpringProperties;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests when an instance joins its cluster, how long its calls wait during startup, and
 * when it reports readiness.
 */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class StartupTests {

	private final int port = FreePorts.next();

	private final String self = "127.0.0.1:" + this.port;

	@TempDir
	private Path directory;

	@Test
	void serverOpensItsPortWhileUnrelatedBeansAreStillBeingCreated() {
		withBean(server(this.self), (context) -> await().ignoreExceptions().until(() -> {
			new Socket(InetAddress.getLoopbackAddress(), this.port).close();
			return true;
		})).run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void failedStartupReleasesThePortAndTheDataDirectory() {
		withBean(server(this.self), (context) -> {
			throw new IllegalStateException("The bean is broken");
		}).run((context) -> assertThat(context).getFailure().hasRootCauseMessage("The bean is broken"));
		server(this.self).run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.context.checkpoint", "spring.context.exit" })
	void clusterDoesNotStartEarlyWhenCheckpointOrExitOnRefreshIsEnabled(String flag) {
		// Spring reads the flags only once. Make it do so now, or it would end this JVM.
		new DefaultLifecycleProcessor().isRunning();
		SpringProperties.setProperty(flag, "onRefresh");
		try {
			withBean(server(this.self), (context) -> {
				await().until(() -> Thread.getAllStackTraces()
					.keySet()
					.stream()
					.noneMatch((thread) -> thread.getName().equals("submarine-cluster-start")));
				assertThat(context.getBean(Cluster.class).status()).isEqualTo(ClusterStatus.STOPPED);
			}).run((context) -> assertThat(context).hasNotFailed());
		}
		finally {
			SpringProperties.setProperty(flag, null);
		}
	}

	/**
	 * The server starts only after the wait has been logged, which takes longer than the
	 * operation timeout. The calls then only have to get past their wait, because a slow
	 * machine may exceed the short operation timeout afterward.
	 */
	@Test
	void everyKindOfCallWaitsForTheMissingServerDuringStartup(CapturedOutput log) {
		ApplicationContextRunner client = runner("submarine.server.addr=" + this.self, "submarine.cluster.role=client",
				"submarine.cluster.operation-timeout=500ms");
		withBean(client, (context) -> {
			Map<String, CompletableFuture<?>> calls = calls(context.getBean(Cluster.class));
			await().until(() -> log.getOut().contains("Application startup is waiting for cluster"));
			assertThat(log).contains("unreachable: " + this.self);
			assertThat(calls).allSatisfy((name, call) -> assertThat(call).as(name).isNotDone());
			server(this.self).run((server) -> {
				await().until(() -> calls.values().stream().allMatch(CompletableFuture::isDone));
				assertThat(calls.get("asynchronous put")).isCompleted();
			});
		}).run((context) -> assertThat(context).hasNotFailed());
	}

	private static Map<String, CompletableFuture<?>> calls(Cluster cluster) {
		Map<String, Runnable> blocking = new LinkedHashMap<>();
		ShutdownRequest event = new ShutdownRequest("test");
		blocking.put("get", () -> cluster.metadata().get("a", String.class));
		blocking.put("list", () -> cluster.metadata().list("a/", String.class));
		blocking.put("put", () -> cluster.metadata().put("b", 1));
		blocking.put("putIfAbsent", () -> cluster.metadata().putIfAbsent("c", 1));
		blocking.put("update", () -> cluster.metadata().update("d", Integer.class, (old) -> 1));
		blocking.put("delete", () -> cluster.metadata().delete("e"));
		blocking.put("hold", () -> cluster.metadata().leases().hold(Duration.ofMinutes(1)).close());
		blocking.put("grant", () -> cluster.metadata().leases().grant(Duration.ofMinutes(1)));
		blocking.put("acquire", () -> cluster.locks().acquire("f").close());
		blocking.put("holder", () -> cluster.locks().holder("g"));
		blocking.put("publish", () -> cluster.events().publish(event));
		blocking.put("members", () -> cluster.members().list());
		blocking.put("await", () -> cluster.members().await("h", Duration.ofMillis(1)));
		Map<String, CompletableFuture<?>> calls = new LinkedHashMap<>();
		blocking.forEach((name, call) -> calls.put(name,
				CompletableFuture.runAsync(call, (task) -> new Thread(task, name).start())));
		calls.put("asynchronous put", cluster.metadata().async().put("i", 1));
		calls.put("asynchronous get", cluster.metadata().async().get("i", Integer.class));
		calls.put("asynchronous publish", cluster.events().publishAsync(event));
		calls.put("withLock",
				cluster.locks().withLock("j", Duration.ZERO, (lock) -> CompletableFuture.completedFuture(1)));
		return calls;
	}

	@Test
	void startupTimeoutDoesNotApplyToCallsWithAnExplicitTimeoutOrAfterStartup() {
		ApplicationContextRunner client = runner("submarine.server.addr=" + this.self, "submarine.cluster.role=client",
				"submarine.cluster.operation-timeout=100ms", "submarine.cluster.startup-timeout=1h");
		withBean(client,
				(context) -> assertThatExceptionOfType(ClusterException.class).isThrownBy(
						() -> context.getBean(Cluster.class).metadata().withTimeout(Duration.ofMillis(10)).put("a", 1)))
			.run((context) -> {
				assertThatExceptionOfType(ClusterException.class)
					.isThrownBy(() -> context.getBean(Cluster.class).metadata().put("a", 1));
				AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
				assertThat(readiness(context)).as("a client").isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
			});
	}

	@Test
	void serverBecomesReadyWhenItHasJoinedAndStaysReadyWithoutAQuorum() {
		String other = "127.0.0.1:" + FreePorts.next();
		String list = "submarine.server.addr=%s,%s".formatted(this.self, other);
		server(this.self).withPropertyValues(list).run((first) -> {
			Cluster cluster = first.getBean(Cluster.class);
			AvailabilityChangeEvent.publish(first, ReadinessState.ACCEPTING_TRAFFIC);
			assertThat(readiness(first)).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
			server(other).withPropertyValues(list)
				.run((second) -> await().until(() -> readiness(first) == ReadinessState.ACCEPTING_TRAFFIC));
			await().until(() -> cluster.status() == ClusterStatus.READ_ONLY);
			assertThat(readiness(first)).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
			AvailabilityChangeEvent.publish(first, ReadinessState.REFUSING_TRAFFIC);
			assertThat(readiness(first)).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
		});
	}

	@Test
	void serverCanBindADifferentPortThanItAdvertises() throws Exception {
		int inner = FreePorts.next();
		try (ServerSocket published = new ServerSocket(this.port, 1, InetAddress.getLoopbackAddress())) {
			server(this.self).withPropertyValues("submarine.cluster.bind-address=127.0.0.1:" + inner).run((context) -> {
				Cluster cluster = context.getBean(Cluster.class);
				await().until(() -> cluster.status() == ClusterStatus.AVAILABLE);
				assertThat(cluster.view().leader().port()).isEqualTo(published.getLocalPort());
				new Socket(InetAddress.getLoopbackAddress(), inner).close();
			});
		}
	}

	private static ReadinessState readiness(ApplicationContext context) {
		return context.getBean(ApplicationAvailability.class).getReadinessState();
	}

	private static ApplicationContextRunner withBean(ApplicationContextRunner runner,
			Consumer<ApplicationContext> init) {
		return runner.withInitializer(
				(context) -> ((GenericApplicationContext) context).registerBean("user", Object.class, () -> {
					init.accept(context);
					return new Object();
				}));
	}

	private ApplicationContextRunner server(String address) {
		return runner("submarine.server.addr=" + address, "submarine.cluster.self=" + address,
				"submarine.cluster.data-dir=" + this.directory.resolve(address.replace(':', '_')));
	}

	private static ApplicationContextRunner runner(String... properties) {
		return new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(ApplicationAvailabilityAutoConfiguration.class,
					ClusterAutoConfiguration.class))
			.withPropertyValues(properties);
	}

}
