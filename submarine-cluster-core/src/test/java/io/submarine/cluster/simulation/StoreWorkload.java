package io.submarine.cluster.simulation;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.event.PublishedEvent;
import io.submarine.cluster.internal.event.SimulatedEvents;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.metadata.AsyncClusterMetadataOperations;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.WriteOptions;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads entries through the public API. Each write has a unique ID, by which
 * the {@link History} knows whether and where the write was applied.
 */
final class StoreWorkload implements Workload {

	private final SimulatedProcess process;

	private final History history;

	private final AsyncClusterMetadataOperations store;

	private final String idPrefix;

	private final Set<String> confirmed = new HashSet<>();

	private int writes;

	/** The entry that was read or written last, which may be outdated by now. */
	private @Nullable MetadataEntry<byte[]> known;

	StoreWorkload(SimulatedProcess process) {
		this.process = process;
		this.history = process.history;
		this.store = process.template.async();
		this.idPrefix = process.name + this.history.now().toNanos() / 1_000 + "-";
	}

	@Override
	public void act() {
		switch (this.process.random.nextInt(14)) {
			case 0, 1, 2 -> {
				// The writes are spread out, so that some follow a rejection closely.
				for (int left = this.process.random.nextInt(1, 6); left > 0; left--) {
					this.process.loop.schedule(this::put, this.process.upTo(12));
				}
			}
			case 3 -> putWithLifetime();
			case 4 -> this.process.expect(this.store.delete(anyKey()), (deleted) -> {
			});
			case 5 -> putIfUnchanged();
			case 6 -> putIfAbsent();
			case 7 -> update();
			case 8 -> putAndPublish();
			case 9 -> publish();
			case 10, 11 -> increment();
			default -> read();
		}
	}

	private String anyKey() {
		return History.PREFIX + this.process.random.nextInt(4);
	}

	private String nextId() {
		return this.idPrefix + ++this.writes;
	}

	private static byte[] bytes(String value) {
		return value.getBytes(StandardCharsets.UTF_8);
	}

	/** Writes an entry, and returns a test of whether the write has been confirmed. */
	BooleanSupplier put() {
		String id = nextId();
		put(id, anyKey());
		return () -> this.confirmed.contains(id);
	}

	private void put(String id, String key, WriteOptions... options) {
		expectWrite(id, this.store.put(key, bytes(id), options), MetadataEntry::modRevision,
				(entry) -> this.known = entry);
	}

	private void putWithLifetime() {
		String id = nextId();
		long lease = this.process.leases.anyLease();
		// Other writes rarely replace the entry under a separate key before it expires.
		String key = this.process.random.nextBoolean() ? anyKey() : History.PREFIX + this.process.name;
		if (lease != 0 && this.process.random.nextBoolean()) {
			put(id, key, WriteOptions.lease(lease));
		}
		else {
			Duration ttl = this.process.upTo(4_000).plusMillis(1);
			this.history.mustLive(id, ttl);
			put(id, key, WriteOptions.expireAfter(ttl));
		}
	}

	private void putIfUnchanged() {
		MetadataEntry<byte[]> expected = this.known;
		if (expected == null || expected.key().equals(History.COUNTER)) {
			return;
		}
		String id = nextId();
		// The write keeps the expiration time of the entry that it replaces.
		this.history.mustLive(id, Duration.ofDays(-1));
		expectWrite(id, this.store.put(expected.key(), bytes(id), WriteOptions.ifUnchanged(expected)),
				MetadataEntry::modRevision, (entry) -> {
					Entry replaced = entriesBefore(id).get(expected.key());
					this.history.check(replaced != null && replaced.getModRevision() == expected.modRevision(),
							"a conditional write replaces an entry that has changed", id);
					this.known = entry;
				});
	}

	private void putIfAbsent() {
		String id = nextId();
		String key = anyKey();
		this.history.submitted(id, this, this.writes);
		this.process.expect(this.store.putIfAbsent(key, bytes(id)), (stored) -> {
			if (stored) {
				this.history.check(!entriesBefore(id).containsKey(key), "putIfAbsent replaces an entry", id);
			}
			else {
				this.history.reportedAsNotApplied(id);
			}
		}, (failure) -> failed(id, failure));
	}

	private Map<String, Entry> entriesBefore(String id) {
		History.Write write = this.history.write(id);
		History.require(write != null, "a write is confirmed that was not applied", id);
		return write.data().at(write.revision() - 1);
	}

	private void update() {
		String id = nextId();
		// An update consists of several calls, so it has no single timeout and no place
		// in the order of writes.
		var _ = this.store.update(History.COUNTER, byte[].class, (value) -> {
			String text = (value != null) ? new String(value, StandardCharsets.UTF_8) : "0";
			return bytes(id + " " + (Long.parseLong(text.substring(text.indexOf(' ') + 1)) + 1));
		}).whenComplete((entry, failure) -> {
			if (failure == null) {
				checkApplied(id, entry.modRevision());
			}
			else if (!(failure instanceof OutcomeUnknownException)) {
				this.history.reportedAsNotApplied(id);
			}
		});
	}

	private void increment() {
		String id = nextId();
		expectWrite(id, this.store.increment(History.SUM, this.history.newDelta(id)),
				(value) -> this.history.revisionOfIncrement(id, value), (value) -> {
				});
	}

	private void putAndPublish() {
		String id = nextId();
		long lease = this.process.leases.anyLease();
		// If the lease has ended, the last step fails and must undo the earlier steps.
		Transaction transaction = Transaction.create()
			.thenPut(anyKey(), bytes(id))
			.thenPublish(SimulatedEvents.event(id + "e"))
			.thenPut(anyKey(), bytes(id + "b"),
					(lease != 0) ? new WriteOptions[] { WriteOptions.lease(lease) } : new WriteOptions[0]);
		expectWrite(id, this.store.commit(transaction), (result) -> result.revision() - 2,
				(result) -> checkApplied(id + "e", result.revision() - 1));
	}

	private void publish() {
		String id = nextId();
		expectWrite(id, this.process.events.publish(id), PublishedEvent::revision, (event) -> {
		});
	}

	private <T> void expectWrite(String id, CompletableFuture<T> call, Function<T, Long> revision, Consumer<T> done) {
		this.history.submitted(id, this, this.writes);
		this.process.note("writes " + id);
		this.process.expect(call, (result) -> {
			checkApplied(id, revision.apply(result));
			this.history.failIfViolated();
			this.confirmed.add(id);
			done.accept(result);
		}, (failure) -> failed(id, failure));
	}

	private void failed(String id, Throwable failure) {
		this.process.note("failed to write " + id + ": " + failure.getClass().getSimpleName());
		if (!(failure instanceof OutcomeUnknownException unknown)) {
			this.history.reportedAsNotApplied(id);
		}
		else if (unknown.request() != null && this.process.random.nextBoolean()) {
			this.process.loop.schedule(() -> resubmit(id, unknown.request()),
					this.process.upTo(this.process.random.nextBoolean() ? 1 : 3_000));
		}
	}

	private void resubmit(String id, RequestId request) {
		this.process.expect(this.process.client.resubmit(request, SimulatedProcess.LIMIT),
				(reply) -> this.history.check(
						(this.history.write(id) != null) == (!reply.hasTransaction()
								|| reply.getTransaction().getSucceeded()),
						"a resubmitted write has the wrong result", id),
				(failure) -> {
					if (!(failure instanceof OutcomeUnknownException)) {
						this.history.reportedAsNotApplied(id);
					}
				});
	}

	private void checkApplied(String id, long revision) {
		History.Write write = this.history.write(id);
		this.history.check(write != null && write.revision() == revision,
				"a write is confirmed with a revision at which it was not applied", id, revision);
	}

	/**
	 * Reads one key or all keys. The result must include every write that is committed
	 * now, because the read is linearizable or asks for the current revision.
	 */
	void read() {
		History.DataSet data = this.history.current();
		long committed = data.state.revision();
		String key = this.process.random.nextBoolean() ? History.PREFIX : anyKey();
		ReadOptions[] options = (this.process.random.nextInt(3) == 0)
				? new ReadOptions[] { ReadOptions.notBefore(committed) } : new ReadOptions[0];
		if (!key.equals(History.PREFIX) && this.process.random.nextBoolean()) {
			get(key, options, committed);
			return;
		}
		this.process.expect(this.store.list(key, byte[].class, options), (list) -> {
			Map<String, String> found = new TreeMap<>();
			for (MetadataEntry<byte[]> entry : list.entries()) {
				this.history.check(found.put(entry.key(), History.idOf(entry.value())) == null,
						"a list contains a key twice", entry.key());
				this.known = entry;
			}
			this.history.check(this.history.dataSets.size() > 1 || list.revision() >= committed, "a read is stale",
					this.process.name, list.revision(), committed);
			this.history.check(this.history.had(list.revision(), (entries) -> {
				Map<String, String> expected = History.ids(entries);
				expected.keySet().removeIf((other) -> !other.startsWith(key));
				return expected.equals(found);
			}), "a read differs from the store at its revision", list.revision(), found);
		});
	}

	private void get(String key, ReadOptions[] options, long committed) {
		this.process.expect(this.store.getEntry(key, byte[].class, options), (entry) -> {
			entry.ifPresent((present) -> this.known = present);
			String found = entry.map((present) -> History.idOf(present.value())).orElse(null);
			NavigableMap<Long, Map<String, Entry>> states = this.history.current().entries;
			this.history.check(
					this.history.dataSets.size() > 1 || states.tailMap(states.floorKey(committed))
						.values()
						.stream()
						.anyMatch((entries) -> Objects.equals(History.ids(entries).get(key), found)),
					"a read is stale", key, found);
		});
	}

	@Override
	public void checkRecovered() {
		History.DataSet data = this.history.current();
		this.history.check(History.ids(data.stored()).equals(History.ids(data.entries.lastEntry().getValue())),
				"the change feed differs from the store");
		for (Entry entry : data.stored().values()) {
			this.history.check(entry.getExpiresAtMillis() == 0, "an entry does not expire", entry);
			this.history.check(entry.getLeaseId() == 0 || !data.state.hasLeaseEnded(entry.getLeaseId()),
					"an entry outlives its lease", entry);
		}
	}

}
