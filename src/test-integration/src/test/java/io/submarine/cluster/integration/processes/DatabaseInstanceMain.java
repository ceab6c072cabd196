package io.submarine.cluster.integration.processes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

import com.zaxxer.hikari.HikariDataSource;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.internal.server.JRaftClusterServer;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.metadata.MetadataEntry;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * A Spring Boot application with a data source. After startup, it executes one command
 * for each line that it receives on its command port. A test can therefore send its load
 * through every instance, including the instances on both sides of a partition.
 */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration({ ClusterAutoConfiguration.class, SslAutoConfiguration.class })
public class DatabaseInstanceMain {

	/** The response to a write that was certainly not applied. */
	public static final String NOT_APPLIED = "not-applied";

	/** The response to a failed read, or to a write whose outcome is unknown. */
	public static final String FAILED = "failed";

	/** Printed when the instance loses a lock, followed by the name of the lock. */
	public static final String LOST = "instance lost the lock ";

	public static void main(String[] arguments) throws IOException {
		TcpProxy.background(() -> {
			// Standard input is closed when the JVM of the test exits.
			System.in.transferTo(OutputStream.nullOutputStream());
			Runtime.getRuntime().halt(1);
		});
		run(arguments);
	}

	static void run(String[] arguments) throws IOException {
		ConfigurableApplicationContext context = new SpringApplicationBuilder(DatabaseInstanceMain.class)
			.web(WebApplicationType.NONE)
			.run(arguments);
		Commands commands = context.getBean(Commands.class);
		ServerAddress address = ServerAddress.parse(context.getEnvironment().getRequiredProperty("commands"));
		try (ServerSocket listener = new ServerSocket()) {
			listener.bind(new InetSocketAddress(address.host(), address.port()));
			while (true) {
				Socket socket = listener.accept();
				TcpProxy.background(() -> commands.serve(socket));
			}
		}
	}

	@Bean
	HikariDataSource dataSource(Environment environment) {
		HikariDataSource dataSource = new HikariDataSource();
		dataSource.setJdbcUrl(environment.getRequiredProperty("spring.datasource.url"));
		return dataSource;
	}

	@Bean
	Commands commands(Cluster cluster, ObjectProvider<JRaftClusterServer> server) {
		return new Commands(cluster, server);
	}

	static final class Commands implements DisposableBean {

		private final Map<String, Thread> contenders = new ConcurrentHashMap<>();

		private final Map<String, ClusterLock> locks = new ConcurrentHashMap<>();

		private final Cluster cluster;

		private final ObjectProvider<JRaftClusterServer> server;

		private volatile boolean stopped;

		Commands(Cluster cluster, ObjectProvider<JRaftClusterServer> server) {
			this.cluster = cluster;
			this.server = server;
		}

		private void serve(Socket socket) throws IOException {
			try (socket) {
				BufferedReader in = new BufferedReader(
						new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
				for (String line = in.readLine(); line != null && !this.stopped; line = in.readLine()) {
					String response = execute(List.of(line.split(" ", -1)));
					socket.getOutputStream().write((response + "\n").getBytes(StandardCharsets.UTF_8));
				}
			}
		}

		private String execute(List<String> words) {
			try {
				return switch (words.get(0)) {
					case "put" -> Long.toString(this.cluster.metadata().put(words.get(1), words.get(2)).version());
					case "get" -> this.cluster.metadata()
						.getEntry(words.get(1), String.class)
						.map((entry) -> entry.version() + " " + entry.value())
						.orElse("0");
					case "keys" -> keys(words.get(1));
					case "locks" -> heldLocks(words.subList(1, words.size()));
					case "status" -> status(this.cluster.view());
					case "losses" -> Long.toString(this.server.getObject().dataLossReports());
					default -> throw new IllegalArgumentException("Unknown command " + words);
				};
			}
			catch (ClusterException ex) {
				return (ex instanceof NotAppliedException && words.get(0).equals("put")) ? NOT_APPLIED : FAILED;
			}
		}

		private String keys(String prefix) {
			return this.cluster.metadata()
				.list(prefix, String.class)
				.entries()
				.stream()
				.map(MetadataEntry::key)
				.collect(Collectors.joining(" "));
		}

		private static String status(ClusterView view) {
			return view.role() + " " + view.status() + " "
					+ view.peers().stream().map(ServerAddress::toString).collect(Collectors.joining(" "));
		}

		/**
		 * Competes for the given locks from now on, and returns the names and tokens of
		 * the locks that this instance believes it holds.
		 */
		private String heldLocks(List<String> names) {
			names.forEach(
					(name) -> this.contenders.computeIfAbsent(name, (key) -> TcpProxy.background(() -> hold(key))));
			return this.locks.entrySet()
				.stream()
				.filter((lock) -> lock.getValue().isHeld())
				.map((lock) -> lock.getKey() + "=" + lock.getValue().token())
				.collect(Collectors.joining(" "));
		}

		private void hold(String name) throws InterruptedException {
			while (!this.stopped) {
				try (ClusterLock lock = this.cluster.locks().acquire(name)) {
					this.locks.put(name, lock);
					CountDownLatch lost = new CountDownLatch(1);
					lock.onLost(lost::countDown);
					lost.await();
					System.out.println(LOST + name);
				}
				catch (ClusterException ex) {
					Thread.sleep(100);
				}
			}
		}

		@Override
		public void destroy() throws InterruptedException {
			this.stopped = true;
			this.contenders.values().forEach(Thread::interrupt);
			for (Thread contender : this.contenders.values()) {
				contender.join(Duration.ofSeconds(1).toMillis());
			}
		}

	}

}
