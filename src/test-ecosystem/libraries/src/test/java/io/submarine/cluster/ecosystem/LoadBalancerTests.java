package io.submarine.cluster.ecosystem;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import de.codecentric.boot.admin.server.cloud.discovery.DefaultServiceInstanceConverter;
import io.submarine.cluster.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the Spring Cloud integration with the libraries that use it. */
class LoadBalancerTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private final Deque<ConfigurableApplicationContext> started = new ArrayDeque<>();

	private ConfigurableApplicationContext caller;

	@BeforeEach
	void startCaller(@TempDir Path data) {
		this.caller = start(Caller.class,
				Stream.of("--spring.main.web-application-type=none", "--submarine.cluster.data-dir=" + data));
	}

	@AfterEach
	void stop() {
		this.started.forEach(ConfigurableApplicationContext::close);
	}

	private ConfigurableApplicationContext start(Class<?> application, Stream<String> arguments) {
		this.started.push(SpringApplication.run(application,
				Stream.concat(arguments, Stream.of("--spring.boot.admin.server.enabled=false"))
					.toArray(String[]::new)));
		return this.started.peek();
	}

	private ConfigurableApplicationContext startOrders(String id, String... more) {
		return start(Orders.class, Stream.concat(Stream.of(more), Stream.of("--spring.application.name=orders",
				"--server.port=0", "--server.address=127.0.0.1", "--submarine.cluster.role=client",
				"--submarine.cluster.member.id=" + id,
				"--submarine.server.addr=" + this.caller.getBean(Cluster.class).server().orElseThrow().address())));
	}

	@Test
	void noCallFailsInARollingRestart() {
		ConfigurableApplicationContext old = startOrders("old");
		DiscoveryClient discovery = this.caller.getBean(DiscoveryClient.class);
		await().atMost(TIMEOUT).until(() -> !discovery.getInstances("orders").isEmpty());
		RestClient client = this.caller.getBean("balanced", RestClient.Builder.class).build();
		Set<String> answered = ConcurrentHashMap.newKeySet();
		AtomicBoolean over = new AtomicBoolean();
		CompletableFuture<Void> calls = CompletableFuture.runAsync(() -> {
			while (!over.get()) {
				answered.add(client.get().uri("http://orders/id").retrieve().body(String.class));
			}
		}, (task) -> new Thread(task).start());
		try {
			await().atMost(TIMEOUT).until(() -> answered.contains("old") || calls.isDone());
			startOrders("new");
			await().atMost(TIMEOUT).until(() -> answered.contains("new") || calls.isDone());
			old.close();
			assertThat(
					Stream.generate(() -> client.get().uri("http://orders/id").retrieve().body(String.class)).limit(4))
				.containsOnly("new");
		}
		finally {
			over.set(true);
		}
		assertThat(calls).succeedsWithin(TIMEOUT);
	}

	@Test
	void springBootAdminFindsActuatorOnItsOwnPortAndBelowAContextPath() {
		startOrders("a", "--management.server.port=0", "--management.server.address=127.0.0.1",
				"--server.servlet.context-path=/shop");
		startOrders("b", "--server.servlet.context-path=/shop", "--management.endpoints.web.base-path=/manage");
		DiscoveryClient discovery = this.caller.getBean(DiscoveryClient.class);
		await().atMost(TIMEOUT).until(() -> discovery.getInstances("orders").size() == 2);
		List<String> urls = discovery.getInstances("orders")
			.stream()
			.map((instance) -> new DefaultServiceInstanceConverter().convert(instance).getHealthUrl())
			.toList();
		assertThat(urls)
			.allSatisfy((url) -> assertThat(RestClient.create().get().uri(url).retrieve().body(String.class))
				.contains("\"UP\""));
	}

	@EnableAutoConfiguration
	static class Caller {

		@Bean
		@LoadBalanced
		RestClient.Builder balanced() {
			return RestClient.builder();
		}

	}

	@EnableAutoConfiguration
	@RestController
	static class Orders {

		private final String id;

		Orders(@Value("${submarine.cluster.member.id}") String id) {
			this.id = id;
		}

		@GetMapping("/id")
		String id() {
			return this.id;
		}

	}

}
