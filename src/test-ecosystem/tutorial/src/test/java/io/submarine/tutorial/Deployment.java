package io.submarine.tutorial;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.testing.PostgresServer;
import io.submarine.tutorial.Comparison.Measurement;
import io.submarine.tutorial.Platform.Pod;
import io.submarine.tutorial.additions.BrokenRelease;
import io.submarine.tutorial.additions.LibraryJobs;
import io.submarine.tutorial.additions.RecordedWork;
import io.submarine.tutorial.additions.ShedLockJobs;
import io.submarine.tutorial.additions.StartupMarker;
import io.submarine.tutorial.additions.TrafficController;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * One side of the side-by-side test, which consists of the shop's replicas, their
 * database and their users.
 */
final class Deployment implements AutoCloseable {

	private static final Duration DATABASE_OUTAGE = Duration.ofSeconds(10);

	private final PostgresServer database;

	private final Side side;

	private final int replicas;

	private final Shop shop;

	private final Platform platform;

	private final Journal journal;

	private final Traffic traffic;

	private long measuredUntil;

	Deployment(Side side, int replicas, PostgresServer database, Path parent) throws IOException {
		String name = side.name().toLowerCase(Locale.ROOT) + "-" + replicas;
		Path directory = Files.createDirectory(parent.resolve(name));
		String url = database.createDatabase();
		JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url));
		this.side = side;
		this.replicas = replicas;
		this.database = database;
		this.shop = new Shop(name, directory);
		this.platform = new Platform(this.shop, directory);
		this.journal = new Journal(directory, jdbc, this.platform);
		this.traffic = new Traffic(this.platform);
		build(url, jdbc);
	}

	private void build(String url, JdbcTemplate jdbc) throws IOException {
		// In PostgreSQL, concurrent "create table if not exists" statements can fail.
		jdbc.execute(Files.readString(Tutorial.ROOT.resolve("examples/shop/src/main/resources/schema.sql")));
		Tutorial.apply(Tutorial.section(Tutorial.CONNECT).replaceFirst("jdbc:h2:\\S+", url), this.shop);
		String remedies = Tutorial.section(Tutorial.REPORT);
		Class<?> jobs = LibraryJobs.class;
		if (this.side == Side.ALTERNATIVE) {
			jobs = ShedLockJobs.class;
			remedies = remedies.replace(", scheduler = \"clusterScheduler\")",
					") @" + SchedulerLock.class.getName() + "(name = \"report\")");
			this.shop.replaceStarterWithShedLock();
			jdbc.execute("create table shedlock (name varchar(64) primary key, lock_until timestamp not null, "
					+ "locked_at timestamp not null, locked_by varchar(255) not null)");
		}
		Tutorial.apply(remedies, this.shop);
		this.shop.addProperties(
				Stream.of(jobs, RecordedWork.class, TrafficController.class, BrokenRelease.class, StartupMarker.class)
					.map(Class::getName)
					.collect(Collectors.joining(",", "spring.main.sources: ", "\n")));
		this.shop.build();
	}

	void start() throws Exception {
		this.platform.start(this.replicas);
		this.traffic.start();
		awaitRecovery();
		this.measuredUntil = System.currentTimeMillis();
	}

	void undergo(Event event) throws Exception {
		switch (event) {
			case ROLLING_UPDATE -> rollingUpdate();
			case RECREATE -> recreate();
			case GRACE_PERIOD_KILL -> recreateWithOpenStreams();
			case CRASH -> crash();
			case CRASH_LOOP -> crashLoop();
			case BROKEN_RELEASE -> brokenRelease();
			case DATABASE_RESTART -> restartDatabase();
		}
		awaitRecovery();
	}

	/**
	 * Like Kubernetes, starts the next pod while the previous pod is still terminating.
	 */
	private void rollingUpdate() throws Exception {
		List<Pod> old = new ArrayList<>(this.platform.current());
		List<Future<?>> exits = new ArrayList<>();
		while (!old.isEmpty()) {
			this.platform.start(1);
			exits.add(this.platform.terminate(old.remove(0)));
			if (exits.size() == 1) {
				// The run starts during the preStop delay.
				this.journal.startLongRun();
			}
		}
		awaitAll(exits);
	}

	private void recreate() throws Exception {
		this.journal.startLongRun();
		awaitAll(this.platform.current().stream().<Future<?>>map(this.platform::terminate).toList());
		this.platform.start(this.replicas);
	}

	private void recreateWithOpenStreams() throws Exception {
		List<Pod> old = this.platform.current();
		Customer listener = new Customer();
		listener.logIn(old.get(0).instance);
		List<InputStream> streams = new ArrayList<>();
		for (Pod pod : old) {
			streams.add(listener.openStream(pod.instance, "/stream"));
		}
		recreate();
		for (InputStream stream : streams) {
			stream.close();
		}
		for (Pod pod : old) {
			// Spring's timeout ends with the grace period, so a late SIGKILL can miss.
			assertThat(pod.wasKilled() || pod.instance.log().contains("Graceful shutdown aborted"))
				.as("the grace period was used up in %s", pod.instance.logFile())
				.isTrue();
		}
	}

	/**
	 * Spares the pod that runs the job if possible, to show the effect on a healthy
	 * instance.
	 */
	private void crash() throws IOException {
		Pod runner = this.journal.startLongRun();
		this.platform.current().stream().filter((pod) -> !pod.equals(runner)).findFirst().orElse(runner).kill();
		this.platform.start(1);
	}

	/**
	 * Kills the pod that runs the job, and then two successors after they have served a
	 * few requests.
	 */
	private void crashLoop() throws IOException {
		Pod victim = this.journal.startLongRun();
		for (int i = 0; i < 3; i++) {
			victim.kill();
			victim = this.platform.start(1).get(0);
			this.traffic.awaitRequests();
		}
	}

	/**
	 * The first pod of a rolling update fails twice. The old pods keep running, so the
	 * rollback only deletes that pod.
	 */
	private void brokenRelease() throws IOException {
		for (String failure : List.of("--throw", "--halt")) {
			Pod pod = this.platform.launch(failure);
			if (failure.equals("--halt")) {
				this.journal.startLongRun();
			}
			Platform.await("the exit in " + pod.instance.logFile()).until(() -> !pod.isAlive());
			assertThat(pod.instance.log()).contains(BrokenRelease.MESSAGE);
			pod.kill();
		}
	}

	private void restartDatabase() throws Exception {
		this.journal.startLongRun();
		this.traffic.databaseStops();
		this.database.crash();
		Thread.sleep(DATABASE_OUTAGE.toMillis());
		this.database.restart();
		this.traffic.databaseHasStarted();
	}

	private static void awaitAll(List<Future<?>> exits) throws Exception {
		for (Future<?> exit : exits) {
			exit.get();
		}
	}

	/**
	 * Waits until the event has no further effects, which would be attributed to the next
	 * event.
	 */
	private void awaitRecovery() throws Exception {
		this.journal.awaitNewCommit();
		List<Pod> pods = this.platform.current();
		assertThat(pods).hasSize(this.replicas).allMatch(Pod::isAlive);
		if (this.side == Side.LIBRARY) {
			Customer operator = new Customer();
			operator.logIn(pods.get(0).instance);
			Platform.await("all replicas as servers").untilAsserted(() -> {
				JsonNode servers = JsonMapper.shared()
					.readTree(operator.get(pods.get(0).instance, "/actuator/cluster/submarine-server/servers").body());
				assertThat(servers.findValuesAsString("address"))
					.containsExactlyInAnyOrderElementsOf(pods.stream().map((pod) -> pod.instance.id()).toList());
			});
		}
		this.traffic.awaitRequests();
	}

	/** Returns what has happened since the previous measurement. */
	Measurement measure() throws IOException {
		long from = this.measuredUntil;
		this.measuredUntil = System.currentTimeMillis();
		long untilReady = 0;
		long afterBeans = 0;
		for (Pod pod : this.platform.history()) {
			if (pod.launchedAt >= from && pod.millisUntilReady > 0) {
				long beansCreatedAt = Long
					.parseLong(Tutorial.find(StartupMarker.PREFIX + "([0-9]+)", pod.instance.log()).get(0));
				untilReady = Math.max(untilReady, pod.millisUntilReady);
				afterBeans = Math.max(afterBeans, pod.launchedAt + pod.millisUntilReady - beansCreatedAt);
			}
		}
		return new Measurement(RequestCounts.of(this.traffic.drain()), untilReady, afterBeans,
				this.journal.count(from, this.measuredUntil));
	}

	@Override
	public void close() {
		this.traffic.close();
		this.platform.close();
		this.shop.close();
	}

	enum Side {

		LIBRARY, ALTERNATIVE

	}

}
