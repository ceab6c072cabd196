package io.submarine.cluster.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

import io.submarine.cluster.internal.integration.outbox.OutboxNames;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import io.submarine.cluster.internal.test.IsolatedCluster;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * The addresses, directories and names of one test cluster, which replace the production
 * settings of the application.
 */
final class Deployment {

	private static final String HOST = "127.0.0.1";

	private final String name = "test-" + UUID.randomUUID();

	final SharedDatabase data = new SharedDatabase(this.name);

	private final String secret = UUID.randomUUID().toString();

	private final Path directory = Path.of(System.getProperty("java.io.tmpdir"), "submarine-cluster-" + this.name);

	private final boolean database;

	private final List<String> servers = new ArrayList<>();

	Deployment(boolean database, int instances) {
		this.database = database;
		while (!database && this.servers.size() < instances) {
			String address = HOST + ":" + freePort();
			if (!this.servers.contains(address)) {
				this.servers.add(address);
			}
		}
	}

	/**
	 * Returns a port below the range for outgoing connections, any of which could
	 * otherwise occupy the port while its server is down.
	 */
	private static int freePort() {
		return IntStream.generate(() -> ThreadLocalRandom.current().nextInt(10_000, 20_000))
			.limit(1_000)
			.filter(Deployment::isFree)
			.findFirst()
			.orElseThrow(() -> new IllegalStateException("Cannot find a free port between 10000 and 19999."));
	}

	private static boolean isFree(int port) {
		try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
			return socket.isBound();
		}
		catch (IOException ex) {
			return false;
		}
	}

	/** Returns the number of Raft servers, which is 0 in database mode. */
	int servers() {
		return this.servers.size();
	}

	/** Configures an instance. The properties of the test override all others. */
	void configure(SpringApplication application, int index, Map<String, Object> ofTest) {
		MapPropertySource test = new MapPropertySource("submarineTestProperties", ofTest);
		application.setRegisterShutdownHook(false);
		application.setDefaultProperties(Map.of("spring.main.banner-mode", "off"));
		application.addListeners(new EarlyProperties(test));
		application.addInitializers((context) -> {
			ConfigurableEnvironment environment = context.getEnvironment();
			environment.getPropertySources().addFirst(properties(environment, index));
			environment.getPropertySources().addFirst(test);
			if (this.database) {
				context.addApplicationListener((event) -> {
					if (event instanceof ContextRefreshedEvent && context.equals(event.getSource())) {
						this.data.remember(context);
					}
				});
			}
		});
	}

	private MapPropertySource properties(ConfigurableEnvironment environment, int index) {
		MapPropertySource source = new IsolatedCluster().properties(environment);
		Map<String, Object> properties = source.getSource();
		Path own = this.directory.resolve("instance-" + index);
		properties.replaceAll((key, value) -> key.endsWith(".data-dir") ? own.toString() : value);
		if (this.database) {
			properties.put("submarine.server.addr", "database:" + this.name);
			properties.put("submarine.cluster.self", HOST);
			// The instances share an embedded database, even if the build runs in a pod.
			properties.put("spring.main.cloud-platform", "none");
		}
		else {
			properties.put("submarine.server.addr", String.join(",", this.servers));
			properties.put("submarine.cluster.security.secret", this.secret);
			// The rows that a crashed instance leaves must not reach the next test.
			properties.put(OutboxNames.TEST_CLUSTER, this.name);
			properties.put("submarine.cluster.role", (index < servers()) ? "server" : "client");
			properties.put("submarine.cluster.self", (index < servers()) ? this.servers.get(index) : "");
		}
		properties.put("submarine.cluster.member.id", "");
		properties.put("submarine.cluster.member.host", HOST);
		this.data.share(environment, properties);
		properties.put("spring.jmx.unique-names", true);
		properties.put("server.address", HOST);
		properties.put("server.port", 0);
		properties.put("server.tomcat.basedir", own.resolve("tomcat").toString());
		String management = environment.getProperty("management.server.port", "");
		if (management.matches("\\d+")) {
			properties.put("management.server.port", 0);
			properties.put("management.server.address", HOST);
		}
		return source;
	}

	void deleteFiles() {
		try {
			RetryingFiles.deleteRecursively(this.directory);
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Cannot delete the test cluster's directory " + this.directory + ".", ex);
		}
	}

	/** Lets the properties of the test select profiles, files and log levels. */
	private record EarlyProperties(
			MapPropertySource source) implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

		@Override
		public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
			event.getEnvironment().getPropertySources().addFirst(this.source);
		}

		@Override
		public int getOrder() {
			return HIGHEST_PRECEDENCE;
		}

	}

}
