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
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

import com.zaxxer.hikari.HikariDataSource;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.metadata.MetadataChange;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;
import io.submarine.cluster.task.TaskContext;
import io.submarine.cluster.testing.TcpProxy;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * A Spring Boot application with a data source. After startup, it executes one command
 * for each line that it receives on its command port. A test can therefore send its load
 * through every instance, including those that cannot reach the database.
 */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration({ ClusterAutoConfiguration.class, SslAutoConfiguration.class })
@Import({ OrderJob.Beans.class, FencedTasks.class, Purchases.Beans.class })
public class DatabaseInstanceMain {

	/** The response to a write that was certainly not applied. */
	public static final String NOT_APPLIED = "not-applied";

	/** The response to a failed read, or to a write whose outcome is unknown. */
	public static final String FAILED = "failed";

	/** Printed when a write fails, followed by the exception. */
	public static final String WRITE_FAILED = "instance failed to write: ";

	/** The only lock that its holders release voluntarily, which they do after 200 ms. */
	public static final String BRIEF_LOCK = "brief";

	/** Printed by the job, followed by the scheduled time and the identity of the run. */
	public static final String JOB_RUN = "job runs for ";

	/** Marks a gap among the changes of a watch, and is followed by the cause. */
	public static final String GAP = "gap:";

	public static void main(String[] arguments) throws IOException {
		TcpProxy.background(() -> {
			// Standard input is closed when the JVM of the test exits.
			System.in.transferTo(OutputStream.nullOutputStream());
			Runtime.getRuntime().halt(1);
		});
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
		// During a rollout, the default pools would exhaust the server's connections.
		dataSource.setMaximumPoolSize(3);
		return dataSource;
	}

	@Bean
	Commands commands(Cluster cluster, ObjectProvider<OrderJob> orderJob, ObjectProvider<Purchases> purchases) {
		return new Commands(cluster, orderJob, purchases);
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnBooleanProperty("job")
	@EnableAutoConfiguration
	@EnableScheduling
	static class Job {

		@Scheduled(cron = "* * * * * *", scheduler = "clusterScheduler")
		void run() {
			TaskContext run = TaskContext.current().orElseThrow();
			System.out.println(JOB_RUN + "%s with token %s.".formatted(run.planned(), run.lock().token()));
		}

	}

	static final class Commands implements DisposableBean {

		private final Map<String, Thread> contenders = new ConcurrentHashMap<>();

		private final Map<String, ClusterLock> locks = new ConcurrentHashMap<>();

		private final Cluster cluster;

		private final ObjectProvider<OrderJob> orderJob;

		private final ObjectProvider<Purchases> purchases;

		private volatile boolean stopped;

		private volatile Queue<String> watched = new ConcurrentLinkedQueue<>();

		private @Nullable Watch watch;

		Commands(Cluster cluster, ObjectProvider<OrderJob> orderJob, ObjectProvider<Purchases> purchases) {
			this.orderJob = orderJob;
			this.purchases = purchases;
			this.cluster = cluster;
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
					case "create" -> create(words.get(1));
					case "delete" -> delete(words.subList(1, words.size()));
					case "revision" -> Long.toString(this.cluster.metadata().list("none/", String.class).revision());
					case "keys" -> keys(words.get(1));
					case "watch" -> watch(words.get(1));
					case "watched" -> String.join(" ", this.watched);
					case "locks" -> heldLocks(words.subList(1, words.size()));
					case "status" -> this.cluster.view().status().name();
					case "finish" -> {
						this.orderJob.getObject().finish();
						yield "finishing";
					}
					default -> this.purchases.getObject().execute(words);
				};
			}
			catch (ClusterException ex) {
				if (!this.stopped && List.of("put", "create").contains(words.get(0))) {
					System.out.println(WRITE_FAILED + ex);
				}
				return (ex instanceof NotAppliedException && words.get(0).equals("put")) ? NOT_APPLIED : FAILED;
			}
		}

		private String create(String key) {
			MetadataEntry<String> entry = this.cluster.metadata().put(key, "value");
			return entry.version() + " " + entry.modRevision();
		}

		private String delete(List<String> keys) {
			Transaction transaction = Transaction.create();
			for (String key : keys) {
				transaction = transaction.thenDelete(key);
			}
			this.cluster.metadata().commit(transaction);
			return "deleted";
		}

		private String keys(String prefix) {
			return this.cluster.metadata()
				.list(prefix, String.class)
				.entries()
				.stream()
				.map(MetadataEntry::key)
				.collect(Collectors.joining(" "));
		}

		/** Replaces the previous watch, and records the revision of each change. */
		private synchronized String watch(String prefix) {
			if (this.watch != null) {
				this.watch.close();
			}
			Queue<String> received = new ConcurrentLinkedQueue<>();
			this.watched = received;
			this.watch = this.cluster.metadata().watch(prefix, String.class, new WatchListener<>() {

				@Override
				public void onNext(MetadataChange<String> change) {
					received.add(Long.toString(change.revision()));
				}

				@Override
				public void onGap(FeedGap gap) {
					received.add(GAP + gap.cause());
				}

			}, WatchOptions.fromNow());
			return "watching";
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
					if (name.equals(BRIEF_LOCK)) {
						Thread.sleep(200);
					}
					else {
						awaitLoss(lock);
					}
				}
				catch (ClusterException ex) {
					Thread.sleep(100);
				}
			}
		}

		/**
		 * Gives a lock that is in doubt two seconds to recover. A callback for the loss
		 * would make every lapse final.
		 */
		private static void awaitLoss(ClusterLock lock) throws InterruptedException {
			int misses = 0;
			while (misses < 20) {
				Thread.sleep(100);
				misses = lock.isHeld() ? 0 : misses + 1;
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
