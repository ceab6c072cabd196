package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.internal.actuator.health.ClusterHealthIndicator;
import io.submarine.cluster.internal.actuator.metrics.ClusterMetrics;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.metadata.ClusterLease;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.WatchOptions;
import io.submarine.cluster.metadata.WriteOptions;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.InBothModes.Mode;
import io.submarine.cluster.testing.Instances;
import io.submarine.cluster.topic.TopicListener;
import io.submarine.cluster.workbench.InterpreterStarter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.session.Session;
import org.springframework.session.events.SessionExpiredEvent;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks across instances those features whose own tests use only one mode. In database
 * mode, all instances except interpreters are servers, as in a typical deployment.
 */
@Tag("server")
@InBothModes
class FeaturesInBothModesTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	@RegisterExtension
	final Instances instances = new Instances(SessionAutoConfiguration.class, integration("session.ClusterSession"),
			integration("outbox.Outbox"), integration("ratelimit.ClusterProxyManager"));

	@TempDir
	Path directory;

	@Test
	void writesAndTransactionsAreVisibleAtOnceAndReachWatchesInOrder() {
		Cluster a = cluster(start());
		Cluster b = cluster(start());
		MetadataEntry<String> first = a.metadata().put("notes/1", "draft");
		List<String> changes = watch(b, first.modRevision());
		assertThat(b.metadata().getEntry("notes/1", String.class)).contains(first);
		b.metadata()
			.commit(Transaction.when("notes/1").isUnchanged(first).thenDelete("notes/1").thenPut("notes/2", "b"));
		a.metadata()
			.commit(Transaction.when("notes/1")
				.isUnchanged(first)
				.thenPut("notes/2", "a")
				.otherwisePut("notes/3", "late"));
		assertThat(a.metadata().get("notes/2", String.class)).contains("b");
		await()
			.untilAsserted(() -> assertThat(changes).containsExactly("DELETED notes/1", "PUT notes/2", "PUT notes/3"));
		List<CompletableFuture<Long>> counts = Stream.of(a, b)
			.flatMap((each) -> Stream.generate(() -> each.metadata().async().increment("count")).limit(50))
			.toList();
		assertThat(counts).map(CompletableFuture::join).doesNotHaveDuplicates().contains(1L, 100L);
	}

	@Test
	void entriesEndWithTheirTimeOrTheirLeaseUnlessItIsRenewed() {
		Cluster a = cluster(start());
		Cluster b = cluster(start());
		List<String> changes = watch(a, a.metadata().put("start", true).modRevision());
		try (ClusterLease held = b.metadata().leases().hold(Duration.ofSeconds(5))) {
			b.metadata().put("notes/held", "x", WriteOptions.lease(held.id()));
			b.metadata()
				.put("notes/abandoned", "x", WriteOptions.lease(b.metadata().leases().grant(Duration.ofSeconds(5))));
			b.metadata().put("notes/timed", "x", WriteOptions.expireAfter(Duration.ofSeconds(1)));
			await().untilAsserted(
					() -> assertThat(changes).contains("EXPIRED notes/timed", "LEASE_EXPIRED notes/abandoned"));
			assertThat(a.metadata().get("notes/held", String.class)).isPresent();
		}
		await().untilAsserted(() -> assertThat(changes).contains("LEASE_REVOKED notes/held"));
	}

	@Test
	void eventsReachEveryMemberOrOnlyTheirTarget() {
		ConfigurableApplicationContext a = start();
		ConfigurableApplicationContext b = start();
		cluster(a).events().send(id(b), new Note("private"));
		cluster(b).events().publish(new Note("public"));
		awaitNotes(a, "public");
		awaitNotes(b, "private", "public");
	}

	@Test
	void listenerResumesAfterARestart() {
		String data = "submarine.cluster.data-dir=" + this.directory;
		ConfigurableApplicationContext first = start(data);
		Cluster other = cluster(start());
		other.events().publish(new Note("before"));
		awaitNotes(first, "before");
		first.close();
		// With a server list, this event has to wait for the only server.
		CompletableFuture<?> away = other.events().publishAsync(new Note("away"));
		if (this.instances.mode() == Mode.DATABASE) {
			away.join();
		}
		ConfigurableApplicationContext restarted = start(data, "submarine.cluster.role=server");
		away.join();
		other.events().publish(new Note("after"));
		awaitNotes(restarted, "away", "after");
	}

	@Test
	void eventOfACommittedTransactionGoesThroughTheOutbox() {
		DataSource database = new DriverManagerDataSource(this.instances.databaseUrl());
		if (this.instances.mode() == Mode.SERVER_LIST) {
			new ResourceDatabasePopulator(new ClassPathResource("io/submarine/cluster/jdbc/schema-h2.sql"))
				.execute(database);
		}
		ConfigurableApplicationContext reader = start();
		ConfigurableApplicationContext writer = start(Transactions.class, "url=" + this.instances.databaseUrl());
		JdbcTemplate jdbc = new JdbcTemplate(writer.getBean(DataSource.class));
		for (String text : List.of("discarded", "kept")) {
			new TransactionTemplate(writer.getBean(JdbcTransactionManager.class)).executeWithoutResult((status) -> {
				cluster(writer).events().publish(new Note(text));
				assertThat(jdbc.queryForList("SELECT id FROM submarine_outbox")).hasSize(1);
				if (text.equals("discarded")) {
					status.setRollbackOnly();
				}
			});
		}
		awaitNotes(reader, "kept");
		await().until(() -> jdbc.queryForList("SELECT id FROM submarine_outbox").isEmpty());
	}

	@Test
	void interpreterIsStartedOnceAndItsMembershipIsReported() {
		ConfigurableApplicationContext server = start();
		id(server);
		List<ConfigurableApplicationContext> launched = new CopyOnWriteArrayList<>();
		for (int i = 0; i < 2; i++) {
			assertThat(server.getBean(InterpreterStarter.class).start("python", LIMIT, (start) -> {
				Stream<String> arguments = start.arguments().stream().map((argument) -> argument.substring(2));
				launched.add(this.instances.start(Object.class,
						Stream.concat(arguments, Stream.of("submarine.cluster.member.id=python"))
							.toArray(String[]::new)));
			})).map(ClusterMember::kind).contains(ClusterMember.Kind.CLIENT);
		}
		await().until(() -> launched.size() == 1);
		launched.get(0).close();
		await().untilAsserted(() -> assertThat(server.getBean(Listeners.class).members)
			.containsSubsequence("JOINED python", "LEFT python"));
		assertThat(launched).hasSize(1);
	}

	@Test
	void lockPassesToAnotherInstanceWithAHigherToken() {
		Cluster a = cluster(start());
		Cluster b = cluster(start());
		CompletableFuture<Long> next;
		long token;
		try (ClusterLock lock = a.locks().acquire("stock")) {
			token = lock.token();
			next = b.locks().withLock("stock", LIMIT, (held) -> CompletableFuture.completedFuture(held.token()));
			assertThat(b.locks().tryAcquire("stock", Duration.ofMillis(200))).isNull();
			assertThat(next).isNotDone();
		}
		assertThat(next.join()).isGreaterThan(token);
	}

	@Test
	void drainedInstanceGivesUpItsElectionAndIsListedAsDraining() {
		ConfigurableApplicationContext a = start();
		ConfigurableApplicationContext b = start();
		String id = id(a);
		LeaderElection first = cluster(a).locks().election("mail");
		await().until(first::isLeader);
		long token = first.token();
		LeaderElection second = cluster(b).locks().election("mail");
		await().until(() -> second.leader().isPresent());
		assertThat(second.isLeader()).isFalse();
		cluster(a).drain(Duration.ofSeconds(1));
		await().until(() -> second.isLeader() && isListedAs(b, id, ClusterMember.State.DRAINING));
		assertThat(first.isLeader()).isFalse();
		assertThat(second.token()).isGreaterThan(token);
		cluster(a).undrain();
		await().until(() -> isListedAs(b, id, ClusterMember.State.UP));
	}

	private boolean isListedAs(ConfigurableApplicationContext observer, String id, ClusterMember.State state) {
		return cluster(observer).members().find(id).filter((member) -> member.state() == state).isPresent();
	}

	@Test
	void subscriberThatJoinsLateReceivesLaterMessagesWithoutAGap() {
		Cluster publisher = cluster(start());
		List<String> early = subscribe(publisher);
		publisher.topics().publish("prices", "1");
		publisher.topics().publish("prices", "2");
		await().untilAsserted(() -> assertThat(early).containsExactly("1", "2"));
		// The new instance then loads none of the rows with the earlier messages.
		publisher.server().orElseThrow().takeSnapshot().join();
		List<String> late = subscribe(cluster(start()));
		publisher.topics().publish("prices", "3");
		await().untilAsserted(() -> assertThat(late).containsExactly("3"));
	}

	@Test
	void sessionIsSharedAndItsExpiryIsReportedOnEveryInstance() {
		List<ConfigurableApplicationContext> both = Stream.of(8081, 8082)
			.map((port) -> this.instances.startWeb(Listeners.class, peer("server.port=" + port)))
			.toList();
		if (this.instances.mode() == Mode.DATABASE) {
			assertThat(both).map(FeaturesInBothModesTests::id).containsExactly("127.0.0.1:8081", "127.0.0.1:8082");
		}
		ClusterSessionRepository first = both.get(0).getBean(ClusterSessionRepository.class);
		ClusterSessionRepository second = both.get(1).getBean(ClusterSessionRepository.class);
		Session created = first.createSession();
		created.setAttribute("owner", "ann");
		first.save(created);
		Session loaded = second.findById(created.getId());
		loaded.setMaxInactiveInterval(Duration.ofSeconds(2));
		second.save(loaded);
		await().untilAsserted(() -> assertThat(both).flatMap((each) -> each.getBean(Listeners.class).expired)
			.containsExactly("ann", "ann"));
		assertThat(first.findById(created.getId())).isNull();
	}

	@Test
	void rateLimitIsSharedByAllInstances() {
		BucketConfiguration limit = BucketConfiguration.builder()
			.addLimit((each) -> each.capacity(5).refillIntervally(5, Duration.ofDays(1)))
			.build();
		List<Bucket> buckets = Stream.generate(() -> start("submarine.cluster.rate-limits.timeout=30s"))
			.limit(2)
			.<Bucket>map(
					(each) -> each.getBean(ClusterProxyManager.class).withoutFallback().getProxy("ann", () -> limit))
			.toList();
		assertThat(buckets.get(0).tryConsume(3)).isTrue();
		assertThat(buckets.get(1).tryConsume(3)).isFalse();
		assertThat(buckets.get(1).tryConsume(2)).isTrue();
		assertThat(buckets.get(0).tryConsume(1)).isFalse();
	}

	@Test
	void dataBeforeAndAfterASnapshotSurvivesTheRestartOfAllInstances() {
		ConfigurableApplicationContext first = start();
		MetadataEntry<String> before = cluster(first).metadata().put("before", "x");
		cluster(first).server().orElseThrow().takeSnapshot().join();
		if (this.instances.mode() == Mode.DATABASE) {
			assertThat(new JdbcTemplate(new DriverManagerDataSource(this.instances.databaseUrl()))
				.queryForList("SELECT idx FROM submarine_snapshot WHERE chunk = -1 AND idx > 1")).isNotEmpty();
		}
		MetadataEntry<String> after = cluster(first).metadata().put("after", "y");
		first.close();
		Cluster restarted = cluster(start("submarine.cluster.role=server"));
		assertThat(restarted.metadata().getEntry("before", String.class)).contains(before);
		assertThat(restarted.metadata().getEntry("after", String.class)).contains(after);
	}

	@Test
	void backupMovesTheDataToTheOtherMode() throws IOException {
		Cluster source = cluster(start());
		MetadataEntry<String> entry = cluster(start()).metadata().put("notes/1", "text");
		Path backup = this.directory.resolve("backup");
		try (OutputStream out = Files.newOutputStream(backup)) {
			source.server().orElseThrow().backup(out);
		}
		String[] other = (this.instances.mode() == Mode.DATABASE)
				? new String[] { "submarine.server.addr=127.0.0.1:" + FreePorts.next() }
				: new String[] { "submarine.server.addr=database:shop", "submarine.cluster.self=127.0.0.1" };
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class, DataSourceAutoConfiguration.class))
			.withPropertyValues("submarine.cluster.restore-from=" + backup, "submarine.cluster.operation-timeout=30s",
					"submarine.cluster.data-dir=" + this.directory.resolve("data"))
			.withPropertyValues(other)
			.run((restored) -> {
				assertThat(cluster(restored).metadata().getEntry("notes/1", String.class)).contains(entry);
				assertThat(cluster(restored).metadata().put("notes/2", "new").modRevision())
					.isGreaterThan(entry.modRevision());
			});
	}

	@Test
	void everyInstanceReportsItsHealthAndMeters() {
		for (ConfigurableApplicationContext context : List.of(start(), start())) {
			ClusterInstance instance = context.getBean(ClusterInstance.class);
			ClusterParts parts = ClusterParts.of(instance, List.of(instance));
			SimpleMeterRegistry meters = new SimpleMeterRegistry();
			new ClusterMetrics(List.of(parts), null).bindTo(meters);
			long revision = instance.metadata().put("written", true).modRevision();
			await().untilAsserted(() -> {
				assertThat(new ClusterHealthIndicator(parts).health().getStatus()).isEqualTo(Status.UP);
				assertThat(meters.get("submarine.cluster.leader.known").gauge().value()).isOne();
				assertThat(meters.get("submarine.cluster.revision").gauge().value())
					.isGreaterThanOrEqualTo((double) revision);
			});
		}
	}

	private ConfigurableApplicationContext start(String... properties) {
		return start(Listeners.class, properties);
	}

	private ConfigurableApplicationContext start(Class<?> beans, String... properties) {
		ConfigurableApplicationContext context = this.instances.start(beans, peer(properties));
		id(context);
		return context;
	}

	private String[] peer(String... properties) {
		return (this.instances.mode() == Mode.DATABASE)
				? Stream.concat(Stream.of("submarine.cluster.role=server"), Stream.of(properties))
					.toArray(String[]::new)
				: properties;
	}

	private static Cluster cluster(ConfigurableApplicationContext context) {
		return context.getBean(Cluster.class);
	}

	/** Waits until the instance is a member, and returns its ID. */
	private static String id(ConfigurableApplicationContext context) {
		return await().until(() -> cluster(context).self(), (self) -> self.isPresent()).orElseThrow().id();
	}

	private static List<String> watch(Cluster cluster, long revision) {
		List<String> changes = new CopyOnWriteArrayList<>();
		cluster.metadata()
			.watch("notes/", String.class, (change) -> changes.add(change.kind() + " " + change.key()),
					WatchOptions.after(revision));
		return changes;
	}

	private static List<String> subscribe(Cluster cluster) {
		List<String> received = new CopyOnWriteArrayList<>();
		cluster.topics().subscribe("prices", String.class, new TopicListener<>() {

			@Override
			public void onMessage(String message) {
				received.add(message);
			}

			@Override
			public void onGap() {
				received.add("gap");
			}

		});
		return received;
	}

	private static void awaitNotes(ConfigurableApplicationContext context, String... texts) {
		await().untilAsserted(() -> assertThat(context.getBean(Listeners.class).notes).containsExactly(texts));
	}

	private static Class<?> integration(String name) {
		return ClassUtils.resolveClassName("io.submarine.cluster.internal.integration." + name + "AutoConfiguration",
				null);
	}

	@ClusterEventType("both-modes-note")
	record Note(String text) {
	}

	static class Listeners {

		final List<String> notes = new CopyOnWriteArrayList<>();

		final List<String> members = new CopyOnWriteArrayList<>();

		final List<String> expired = new CopyOnWriteArrayList<>();

		@ClusterEventListener(id = "notes")
		void onNote(Note note) {
			this.notes.add(note.text());
		}

		@EventListener
		void onMember(MemberEvent event) {
			this.members.add(event.kind() + " " + event.member().id());
		}

		@EventListener
		void onExpiry(SessionExpiredEvent event) {
			this.expired.add(event.<Session>getSession().getAttribute("owner"));
		}

	}

	static class Transactions {

		@Bean
		DataSource dataSource(Environment environment) {
			return new DriverManagerDataSource(environment.getRequiredProperty("url"));
		}

		@Bean
		JdbcTransactionManager transactionManager(DataSource dataSource) {
			return new JdbcTransactionManager(dataSource);
		}

	}

}
