package io.submarine.guide;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.metadata.ClusterLease;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.WriteOptions;
import io.submarine.guide.GuideExamplesTests.Listeners.NoteTrashed;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Runs the code examples of the guides to the key-value store, events and members.
 */
@SpringBootTest(classes = { Visits.class, GuideExamplesTests.Listeners.class },
		webEnvironment = WebEnvironment.RANDOM_PORT, properties = "submarine.cluster.feed.max-items=1000")
class GuideExamplesTests {

	@Autowired
	private Cluster cluster;

	@Autowired
	private ClusterMetadataTemplate metadata;

	@Autowired
	private ClusterEventPublisher events;

	@Autowired
	private ClusterMembers members;

	@Autowired
	private Listeners listeners;

	private final Note note = new Note("Shopping", "milk");

	private final BlockingQueue<Optional<Note>> shown = new LinkedBlockingQueue<>();

	@BeforeEach
	void deleteEntries() {
		this.metadata.list("", byte[].class)
			.entries()
			.stream()
			.map(MetadataEntry::key)

			.forEach(this.metadata::delete);
	}

	@Test
	void entriesAreStoredReadAndDeleted() {
		Note note = this.note;
		String userId = "u-1";
		// @formatter:off
		this.metadata.put("notes/7", note); // as JSON
		Optional<Note> found = this.metadata.get("notes/7", Note.class);
		List<Note> notes = this.metadata.list("notes/", Note.class).values(); // all, at one revision
		boolean deleted = this.metadata.delete("notes/7");
		boolean mine = this.metadata.putIfAbsent("names/ann", userId); // false: taken
		// @formatter:on
		assertThat(found).contains(note);
		assertThat(notes).containsExactly(note);
		assertThat(deleted).isTrue();
		assertThat(mine).isTrue();
		assertThat(this.metadata.get("notes/7", Note.class)).isEmpty();
		assertThat(this.metadata.delete("notes/7")).isFalse();
		assertThat(this.metadata.putIfAbsent("names/ann", "u-2")).isFalse();
		assertThat(this.metadata.get("names/ann", String.class)).contains(userId);
	}

	@Test
	void entriesAreReadByKeyListedAndCounted() {
		this.metadata.put("notes/7", this.note);
		this.metadata.put("notes/8", new Note("Work", "report"));
		List<Note> notes = this.metadata.getAll(List.of("notes/7", "notes/9"), Note.class).values();
		List<String> keys = this.metadata.listKeys("notes/").keys();
		long count = this.metadata.count("notes/");
		assertThat(notes).containsExactly(this.note);
		assertThat(keys).containsExactly("notes/7", "notes/8");
		assertThat(count).isEqualTo(2);
	}

	@Test
	void rateLimiterRejectsRequestsBeyondItsLimit() {
		String userId = "ann";
		for (int i = 1; i <= 101; i++) {
			long requests = this.metadata.increment("requests/" + userId,
					WriteOptions.expireAfter(Duration.ofMinutes(1)));
			boolean allowed = requests <= 100;
			assertThat(allowed).isEqualTo(i <= 100);
		}
	}

	@Test
	void concurrentUpdatesKeepTheHighestScore() {
		LongStream.rangeClosed(1, 40).parallel().forEach((score) -> {
			this.metadata.update("high-score", Long.class, (best) -> (best != null) ? Math.max(best, score) : score);
		});
		assertThat(this.metadata.get("high-score", Long.class)).contains(40L);
	}

	@Test
	void concurrentIncrementsReturnDistinctValues() {
		assertThat(IntStream.range(0, 40).parallel().mapToObj((i) -> visit()))
			.containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, 40).boxed().toList());
	}

	private long visit() {
		// @formatter:off
		long visits = this.metadata.increment("visits");
		// @formatter:on
		return visits;
	}

	@Test
	void entryIsChangedOnlyIfUnchangedSinceItWasRead() {
		this.metadata.put("notes/7", this.note);
		Note edited = new Note("Shopping", "milk, bread");
		// @formatter:off
		// only if unchanged since it was read
		MetadataEntry<Note> entry = this.metadata.getEntry("notes/7", Note.class).orElseThrow();
		this.metadata.put("notes/7", edited, WriteOptions.ifUnchanged(entry));
		// @formatter:on
		assertThatExceptionOfType(ConditionFailedException.class)
			.isThrownBy(() -> this.metadata.put("notes/7", this.note, WriteOptions.ifUnchanged(entry)))
			.satisfies((failure) -> assertThat(failure.foundValue(Note.class)).contains(edited));
		assertThat(this.metadata.get("notes/7", Note.class)).contains(edited);
	}

	@Test
	void entryExpiresAfterItsTimeToLive() {
		// @formatter:off
		this.metadata.put("codes/ann", 4711, WriteOptions.expireAfter(Duration.ofMinutes(5)));
		// @formatter:on
		this.metadata.put("codes/bob", 4712, WriteOptions.expireAfter(Duration.ofMillis(1)));
		await().until(() -> this.metadata.get("codes/bob", Integer.class).isEmpty());
		assertThat(this.metadata.get("codes/ann", Integer.class)).contains(4711);
	}

	@Test
	void watchKeepsALocalMapUpToDateEvenAfterMissedChanges() {
		this.metadata.put("settings/colour", "red");
		// @formatter:off
		// a local copy that stays current: present entries first, then each change
		Map<String, String> settings = new ConcurrentHashMap<>();
		this.metadata.watch("settings/", String.class, (change) -> change.value()
			.ifPresentOrElse((value) -> settings.put(change.key(), value), () -> settings.remove(change.key())));
		// @formatter:on
		assertThat(settings).containsExactly(Map.entry("settings/colour", "red"));
		this.metadata.put("settings/colour", "blue");
		await().until(() -> settings.equals(Map.of("settings/colour", "blue")));
		this.metadata.put("settings/size", "small");
		await().until(() -> settings.containsKey("settings/size"));

		// Locking this map entry blocks the listener until the cluster has dropped the
		// subsequent changes from the change feed.
		settings.computeIfPresent("settings/colour", (key, value) -> {
			this.metadata.put("settings/colour", "green");
			this.metadata.delete("settings/size");
			IntStream.range(0, 10).forEach((i) -> this.metadata.commit(manyChanges()));
			return value;
		});
		await().until(() -> settings.equals(Map.of("settings/colour", "green")));
	}

	private static Transaction manyChanges() {
		Transaction changes = Transaction.create();
		IntStream.range(0, 128).forEach((i) -> changes.thenPut("other/" + i, i));
		return changes;
	}

	@Test
	void transactionIsAppliedAsAWholeOrNotAtAll() {
		this.metadata.put("notes/7", this.note);
		this.listeners.cache.add("7");
		trash(this.note);
		assertThat(this.metadata.get("notes/7", Note.class)).isEmpty();
		assertThat(this.metadata.get("trash/7", Note.class)).contains(this.note);
		await().until(this.listeners.cache::isEmpty);
		this.metadata.put("notes/7", this.note);
		assertThatExceptionOfType(ConditionFailedException.class).isThrownBy(() -> trash(this.note))
			.satisfies((failure) -> assertThat(failure.key()).isEqualTo("trash/7"));
		assertThat(this.metadata.get("notes/7", Note.class)).contains(this.note);
	}

	private void trash(Note note) {
		// @formatter:off
		// all or nothing, the event included; ConditionFailedException if a condition does not hold
		this.metadata.commit(Transaction.when("notes/7").isPresent()
			.and("trash/7").isAbsent()
			.thenPut("trash/7", note)
			.thenDelete("notes/7")
			.thenPublish(new NoteTrashed("7")));
		// @formatter:on
	}

	@Test
	void entryIsDeletedWhenItsLeaseIsClosed() {
		String address = "10.0.0.1:8080";
		// @formatter:off
		// an entry that vanishes with this process
		ClusterLease lease = this.metadata.leases().hold(Duration.ofSeconds(10));
		this.metadata.put("workers/a", address, WriteOptions.lease(lease.id()));
		// @formatter:on
		assertThat(this.metadata.get("workers/a", String.class)).contains(address);
		lease.close();
		assertThat(this.metadata.get("workers/a", String.class)).isEmpty();
	}

	@Test
	void newMemberCanBeAwaitedAndReceivesBroadcastAndTargetedEvents() {
		try (ConfigurableApplicationContext client = new SpringApplicationBuilder(Listeners.class)
			.web(WebApplicationType.NONE)
			.run("--submarine.server.addr=" + this.cluster.view().self(), "--submarine.cluster.role=client",
					"--submarine.interpreter.group-id=python-1")) {
			// @formatter:off
			Optional<ClusterMember> python = this.members.await("python-1", Duration.ofSeconds(30)); // none: not in time
			List<ClusterMember> all = this.members.list();
			boolean writable = this.cluster.status() == ClusterStatus.AVAILABLE;
			// @formatter:on
			assertThat(python).isPresent();
			assertThat(all).extracting(ClusterMember::id).containsExactly("python-1", this.cluster.view().self());
			assertThat(writable).isTrue();
			assertThat(this.members.await("python-2", Duration.ofMillis(1))).isEmpty();
			await().until(() -> this.listeners.shown.contains("python-1"));

			Listeners other = client.getBean(Listeners.class);
			this.listeners.cache.add("7");
			other.cache.add("7");
			// @formatter:off
			this.events.publish(new NoteTrashed("7")); // to every member
			this.events.send("python-1", new StopWork("idle")); // to one member
			// @formatter:on
			await().until(() -> this.listeners.cache.isEmpty() && other.cache.isEmpty());
			await().until(() -> other.stopped.contains("idle"));
			assertThat(this.listeners.stopped).isEmpty();
		}
	}

	@Test
	@SuppressWarnings("FutureReturnValueIgnored") // as on the page
	void asyncReadAndSubmittedWriteEventuallyComplete() throws InterruptedException {
		this.metadata.put("notes/7", this.note);
		// @formatter:off
		this.metadata.async().get("notes/7", Note.class).thenAccept(this::show);
		this.metadata.submit("progress/7", 42); // returns at once, even without a quorum
		// @formatter:on
		assertThat(this.shown.poll(60, TimeUnit.SECONDS)).contains(this.note);
		await().until(() -> this.metadata.get("progress/7", Integer.class).isPresent());
	}

	private void show(Optional<Note> found) {
		this.shown.add(found);
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60));
	}

	record Note(String title, String text) {

	}

	@ClusterEventType("stop-work")
	record StopWork(String reason) {

	}

	@EnableAutoConfiguration
	static class Listeners {

		final Set<String> cache = ConcurrentHashMap.newKeySet();

		final Set<String> shown = ConcurrentHashMap.newKeySet();

		final Set<String> stopped = ConcurrentHashMap.newKeySet();

		// @formatter:off
		@ClusterEventType("note-trashed")
		record NoteTrashed(String id) {
		}

		@ClusterEventListener
		void onTrashed(NoteTrashed event) {
			this.cache.remove(event.id());
		}

		@EventListener // Spring's; also takes ClusterStatusChangedEvent
		void onMember(MemberEvent event) {
			show(event.member());
		}
		// @formatter:on

		@ClusterEventListener
		void onStop(StopWork event) {
			this.stopped.add(event.reason());
		}

		private void show(ClusterMember member) {
			this.shown.add(member.id());
		}

	}

}
