package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.submarine.cluster.integration.history.PurchaseHistory;
import io.submarine.cluster.integration.history.PurchaseHistory.Change;
import io.submarine.cluster.integration.history.PurchaseHistory.Kind;
import io.submarine.cluster.integration.history.PurchaseHistory.Lookup;
import io.submarine.cluster.integration.history.PurchaseHistory.Request;
import io.submarine.cluster.integration.history.PurchaseHistory.Response;
import io.submarine.cluster.integration.history.PurchaseHistory.Run;
import io.submarine.cluster.integration.processes.DatabaseDeployment;
import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import io.submarine.cluster.integration.processes.Purchases;
import org.jspecify.annotations.Nullable;

import static io.submarine.cluster.integration.faults.FaultInjector.log;
import static io.submarine.cluster.integration.processes.DatabaseDeployment.await;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.FAILED;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.GAP;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.NOT_APPLIED;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends random transactions, direct calls and lookups to the {@link Purchases} of every
 * instance, and records them for a {@link PurchaseHistory}. Thread-safe.
 */
final class PurchaseWorkload {

	private static final Pattern RUN = Pattern.compile(Purchases.RECEIPT + "(\\d+) (\\d+) (\\d+)\\.");

	/** The long form relays enough rows for the cluster to forget the oldest. */
	static final Duration PAUSE = Duration.ofMillis(FaultForm.choose(100, 20));

	private static final int GROUPS = 4;

	/** This is more than the relay sends in one command. */
	private static final int BULK_CHANGES = 250;

	/**
	 * The workload moves on to new reminders, because further calls would hide that an
	 * earlier call has overwritten a later one.
	 */
	private static final int CHANGES_PER_REMINDER = 24;

	private final AtomicLong numbers = new AtomicLong();

	private final Queue<Change> changes = new ConcurrentLinkedQueue<>();

	private final Queue<Lookup> lookups = new ConcurrentLinkedQueue<>();

	/** The reminders that have been changed since the last check. */
	private final Set<String> changedReminders = ConcurrentHashMap.newKeySet();

	/** The reminder that each instance is to look up next. */
	private final Map<Instance, String> wanted = new ConcurrentHashMap<>();

	private final Set<Instance> readers = ConcurrentHashMap.newKeySet();

	/** Lets a check wait for the requests that are in flight. */
	private final ReadWriteLock recording = new ReentrantReadWriteLock();

	/** The events up to {@link #revision}. Only the thread of the test uses both. */
	private final List<Long> events = new ArrayList<>();

	private long revision;

	private volatile boolean started;

	static List<Run> runs(DatabaseDeployment deployment) throws IOException {
		return RUN.matcher(String.join("\n", deployment.logged(Purchases.RECEIPT)))
			.results()
			.map((run) -> new Run(Long.parseLong(run.group(1)), Long.parseLong(run.group(2)),
					Long.parseLong(run.group(3))))
			.toList();
	}

	/** Notes the revision from which events are expected, and then allows requests. */
	void start(Instance instance) {
		this.revision = Long
			.parseLong(await("the revision").until(() -> instance.call("revision"), (each) -> !each.equals(FAILED)));
		this.started = true;
	}

	/** Sends one transaction or direct call. */
	void change(Instance instance) {
		// Requests to an instance that is still starting would only add unknown outcomes.
		if (!this.started || instance.call("status").equals(FAILED)) {
			return;
		}
		this.recording.readLock().lock();
		try {
			boolean transaction = !oneIn(5);
			Script script = transaction ? randomTransaction() : randomDirectCall();
			long begun = System.nanoTime();
			Response response = switch (instance.call(String.join(" ", script.words))) {
				case Purchases.DONE -> Response.RETURNED;
				case NOT_APPLIED -> Response.REFUSED;
				default -> Response.UNKNOWN;
			};
			Request request = new Request(instance.toString(), transaction, begun, System.nanoTime(), response);
			script.changes.forEach((change) -> add(change.apply(request)));
		}
		finally {
			this.recording.readLock().unlock();
		}
	}

	private void add(Change change) {
		this.changes.add(change);
		if (change.kind().changesReminder()) {
			this.changedReminders.add(change.key());
			// A lookup relays the reminder's rows, so most changes are left alone.
			if (oneIn(3)) {
				this.readers.forEach((reader) -> this.wanted.put(reader, change.key()));
			}
		}
	}

	private Script randomDirectCall() {
		Script script = new Script("direct");
		addRandomChange(script, Kind.RECEIPT, Kind.PUT, Kind.CANCEL);
		return script;
	}

	private Script randomTransaction() {
		Script script = new Script("transaction");
		if (FaultForm.choose(false, oneIn(400))) {
			Kind kind = oneIn(2) ? Kind.RECEIPT : Kind.EVENT;
			for (int i = 0; i < BULK_CHANGES; i++) {
				addRandomChange(script, kind);
			}
		}
		for (int left = ThreadLocalRandom.current().nextInt(1, 5); left > 0; left--) {
			boolean undone = oneIn(6);
			if (undone) {
				script.words.add("savepoint");
			}
			addRandomChange(script, Kind.RECEIPT, Kind.RECEIPT, Kind.EVENT, Kind.EVENT, Kind.PUT, Kind.PUT,
					Kind.CANCEL);
			if (undone) {
				script.words.add("undo");
			}
		}
		if (oneIn(5)) {
			script.words.add(oneIn(3) ? "error" : "rollback");
		}
		return script;
	}

	private void addRandomChange(Script script, Kind... kinds) {
		ThreadLocalRandom random = ThreadLocalRandom.current();
		Kind kind = kinds[random.nextInt(kinds.length)];
		long number = this.numbers.incrementAndGet();
		script.add(number, kind, switch (kind) {
			case RECEIPT -> oneIn(3) ? null : "tenant-" + random.nextInt(GROUPS);
			case EVENT -> null;
			case PUT, CANCEL -> "cart-" + (number / CHANGES_PER_REMINDER + random.nextInt(3));
		});
	}

	private static boolean oneIn(int chances) {
		return ThreadLocalRandom.current().nextInt(chances) == 0;
	}

	/**
	 * Looks up the reminder that some instance has just changed, if there is one. Each
	 * instance needs its own thread for this, so that a frozen instance stops no other.
	 */
	void lookUp(Instance instance) {
		this.readers.add(instance);
		String id = this.wanted.remove(instance);
		if (id != null) {
			lookUp(instance, id);
		}
	}

	private boolean lookUp(Instance instance, String id) {
		long begun = System.nanoTime();
		String response = instance.call("find " + id);
		if (response.equals(FAILED)) {
			return false;
		}
		Long number = response.equals(Purchases.ABSENT) ? null : Long.valueOf(response);
		return this.lookups.add(new Lookup(instance.toString(), id, number, begun, System.nanoTime()));
	}

	/**
	 * Suspends the requests, waits until the outbox is empty and all receipts have run,
	 * and checks the whole history so far. All faults must have been repaired.
	 */
	void check(DatabaseDeployment deployment, FaultyDatabase database, Instance instance)
			throws IOException, SQLException {
		this.recording.writeLock().lock();
		try {
			await("an empty outbox").until(() -> database.numbers("SELECT COUNT(*) FROM submarine_outbox").getFirst(),
					(rows) -> rows == 0);
			await("the end of all receipts").until(() -> instance.call("receipts"), "0"::equals);
			for (String id : this.changedReminders) {
				await("a lookup of " + id).pollDelay(Duration.ZERO).until(() -> lookUp(instance, id));
			}
			this.changedReminders.clear();
			readEvents(instance);
			PurchaseHistory history = new PurchaseHistory(List.copyOf(this.changes),
					new HashSet<>(database.numbers("SELECT number FROM purchase")), runs(deployment), this.events,
					List.copyOf(this.lookups));
			log(summary(history));
			assertThat(history.violations()).as("violations of the guarantees for transactions").isEmpty();
			assertThat(List.of(history.runs(), history.events())).as("runs and events").noneMatch(List::isEmpty);
		}
		finally {
			this.recording.writeLock().unlock();
		}
	}

	private void readEvents(Instance instance) {
		String response = await("the events of " + instance).until(() -> instance.call("events " + this.revision),
				(each) -> !each.equals(FAILED));
		assertThat(response).as("the events after revision %s", this.revision).doesNotStartWith(GAP);
		List<Long> items = Stream.of(response.split(" ", -1)).map(Long::valueOf).toList();
		this.revision = items.getFirst();
		this.events.addAll(items.subList(1, items.size()));
	}

	private static String summary(PurchaseHistory history) {
		List<Change> transactional = history.changes().stream().filter((each) -> each.request().transaction()).toList();
		long unconfirmed = transactional.stream()
			.filter((each) -> each.request().response() == Response.UNKNOWN
					&& history.committed().contains(each.number()))
			.count();
		long receipts = history.runs().stream().map(Run::number).distinct().count();
		return ("Checked %s committed changes (%s without a response), %s rolled back changes, %s direct calls, "
				+ "%s receipts (%s repeated runs), %s events and %s lookups")
			.formatted(history.committed().size(), unconfirmed, transactional.size() - history.committed().size(),
					history.changes().size() - transactional.size(), receipts, history.runs().size() - receipts,
					history.events().size(), history.lookups().size());
	}

	/** The command of a request, and its changes, which still lack the response. */
	private static final class Script {

		private final List<String> words = new ArrayList<>();

		private final List<Function<Request, Change>> changes = new ArrayList<>();

		Script(String command) {
			this.words.add(command);
		}

		void add(long number, Kind kind, @Nullable String key) {
			this.words.add(kind.name().toLowerCase(Locale.ROOT) + ":" + number + ((key != null) ? ":" + key : ""));
			this.changes.add((request) -> new Change(number, kind, key, request));
		}

	}

}
