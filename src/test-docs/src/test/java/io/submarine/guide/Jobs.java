package io.submarine.guide;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.lock.LeadershipEvent;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.Transaction;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * An application that contains the example code of docs/locks.md and docs/recipes.md.
 */
@EnableAutoConfiguration
@EnableScheduling
class Jobs {

	final List<String> done = new CopyOnWriteArrayList<>();

	final JdbcClient jdbc = JdbcClient.create(new DriverManagerDataSource("jdbc:h2:mem:recipes;DB_CLOSE_DELAY=-1"));

	volatile LongFunction<String> bank = (invoice) -> "receipt";

	private final ClusterLocks locks;

	private final ClusterMetadataTemplate metadata;

	private final ClusterMembers members;

	private final ClusterEventPublisher events;

	private volatile boolean consuming;

	Jobs(Cluster cluster) {
		this.locks = cluster.locks();
		this.metadata = cluster.metadata();
		this.members = cluster.members();
		this.events = cluster.events();
		followSwitches();
	}

	// @formatter:off
	@Scheduled(fixedDelay = 10_000, scheduler = "clusterScheduler") // on one instance only
	void pollMailbox() {
		fetchMail();
	}

	CompletableFuture<String> renderReport(String month) {
		return this.locks.withLock("reports/" + month, Duration.ofSeconds(10), (lock) -> render(month));
	}

	void sendInvoices() {
		try (ClusterLock lock = this.locks.acquire("invoices")) { // one instance at a time
			sendUnsentInvoices(lock.token());
		}
	}

	@Bean // inject it, and ask isLeader()
	LeaderElection imports(ClusterLocks locks) {
		return locks.election("imports");
	}

	@EventListener(condition = "#event.election() == 'imports'")
	void onLeadership(LeadershipEvent event) { // once after the start, then at each change
		if (event.leader()) {
			startConsumer();
		}
		else {
			stopConsumer();
		}
	}

	boolean importAll() {
		try (ClusterLock lock = this.locks.tryAcquire("import", Duration.ZERO)) { // null: not now
			if (lock == null) {
				return false;
			}
			boolean more = true;
			while (more && lock.isHeld()) {
				more = importNext();
			}
			return true;
		}
	}

	ClusterLock startEditing(long document) {
		ClusterLock lock = this.locks.acquire("documents/" + document);
		lock.detach();
		return lock;
	}

	void markSent(ClusterLock lock) { // ConditionFailedException if the lock has passed on
		this.metadata.commit(Transaction.when(lock.key()).isPresent().thenPut("invoices/7", "sent"));
	}

	boolean pay(long invoice) {
		try (ClusterLock lock = this.locks.acquire("invoices/" + invoice)) {
			boolean open = this.jdbc.sql("update invoice set fence = ? where id = ? and fence < ? and receipt is null")
				.params(lock.token(), invoice, lock.token()).update() == 1; // shuts out earlier holders
			return open && this.jdbc.sql("update invoice set receipt = ? where id = ? and fence = ?")
				.params(charge(invoice), invoice, lock.token()).update() == 1;
		}
	}

	private final Map<String, Boolean> switches = new ConcurrentHashMap<>();

	void followSwitches() { // call it in the constructor
		this.metadata.watch("switches/", Boolean.class,
				(change) -> this.switches.put(change.key(), change.value().orElse(false)));
	}

	boolean isOn(String feature) {
		return this.switches.getOrDefault("switches/" + feature, false);
	}

	void turn(String feature, boolean on) {
		this.metadata.put("switches/" + feature, on);
	}

	record Worker(int number, ClusterLock lock) {
	}

	Worker takeNumber() {
		for (int number = 0; number < 1024; number++) {
			ClusterLock lock = this.locks.tryAcquire("workers/" + number, Duration.ZERO);
			if (lock != null) {
				lock.detach();
				return new Worker(number, lock);
			}
		}
		throw new IllegalStateException("all 1024 numbers are taken");
	}

	boolean tryExport(int atMost, Runnable export) {
		for (int slot = 0; slot < atMost; slot++) {
			try (ClusterLock lock = this.locks.tryAcquire("exports/" + slot, Duration.ZERO)) {
				if (lock != null) {
					export.run();
					return true;
				}
			}
		}
		return false;
	}

	private final CountDownLatch complete = new CountDownLatch(1);

	@EventListener
	void onMember(MemberEvent event) {
		if (this.members.list().size() >= 2) {
			this.complete.countDown();
		}
	}

	boolean awaitTwoInstances(long seconds) throws InterruptedException {
		return this.complete.await(seconds, TimeUnit.SECONDS);
	}

	@ClusterEventType("import-file")
	record ImportFile(String path) {
	}

	void tellTheLeader(String path) {
		this.events.send(this.locks.holder("imports").orElseThrow(), new ImportFile(path));
	}

	@ClusterEventListener
	void onImport(ImportFile event) {
		importFile(event.path());
	}
	// @formatter:on

	boolean isConsuming() {
		return this.consuming;
	}

	private void startConsumer() {
		this.consuming = true;
	}

	private void stopConsumer() {
		this.consuming = false;
	}

	private CompletableFuture<String> render(String month) {
		return CompletableFuture.completedFuture(month + " by " + this.locks.holder("reports/" + month).orElseThrow());
	}

	private void fetchMail() {
		this.done.add("mail");
	}

	private void sendUnsentInvoices(long token) {
		this.done.add("invoices " + token);
	}

	private boolean importNext() {
		return false;
	}

	private void importFile(String path) {
		this.done.add(path);
	}

	private String charge(long invoice) {
		return this.bank.apply(invoice);
	}

}
