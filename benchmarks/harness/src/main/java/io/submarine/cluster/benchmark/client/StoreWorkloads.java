package io.submarine.cluster.benchmark.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import io.submarine.cluster.benchmark.client.Input.Order;
import io.submarine.cluster.benchmark.client.Workload.Operation;

/** The workloads for a {@link Store}, so that all systems face the same checks. */
public final class StoreWorkloads {

	private final Store store;

	private StoreWorkloads(Store store) {
		this.store = store;
	}

	/** Returns a modifiable map of the workloads, by the names that the rows use. */
	public static Map<String, Workload> of(Store store) {
		StoreWorkloads all = new StoreWorkloads(store);
		return new HashMap<>(Map.ofEntries(Map.entry("put", all::put), Map.entry("get", all::get),
				Map.entry("local get", all::getLocal), Map.entry("update", all::update),
				Map.entry("increment", all::increment), Map.entry("transaction", all::transaction),
				Map.entry("list", all::list), Map.entry("watch", (trial) -> all.watch(trial, 1)),
				Map.entry("100 watches", (trial) -> all.watch(trial, 100)),
				// A store without events delivers a durable message through a watch.
				Map.entry("event", (trial) -> all.watch(trial, 1)), Map.entry("lock", all::lock),
				Map.entry("contended lock", all::contendedLock), Map.entry("election", all::election)));
	}

	private Operation put(Trial trial) {
		List<String> keys = keys(trial, trial.callers());
		trial.atEnd(() -> checkStored(trial, keys.get(0)));
		return (caller) -> this.store.put(keys.get(caller), trial.value());
	}

	private Operation get(Trial trial) {
		List<String> keys = fill(trial, trial.callers(), trial.value());
		return (caller) -> this.store.get(keys.get(caller), Order.class).thenAccept(trial::checkValue);
	}

	private Operation getLocal(Trial trial) {
		List<String> keys = fill(trial, trial.callers(), trial.value());
		keys.forEach((key) -> checkStored(trial, key));
		return (caller) -> this.store.getLocal(keys.get(caller), Order.class).thenAccept(trial::checkValue);
	}

	private Operation update(Trial trial) {
		String key = fill(trial, 1, trial.value()).get(0);
		return counted(trial, () -> this.store.get(key, Order.class).join().number(),
				(caller) -> this.store.update(key, Order.class, (order) -> order.withNumber(order.number() + 1)));
	}

	private Operation increment(Trial trial) {
		String key = fill(trial, 1, 0L).get(0);
		return counted(trial, () -> this.store.get(key, Long.class).join(), (caller) -> this.store.increment(key));
	}

	private Operation transaction(Trial trial) {
		List<String> keys = fill(trial, 2, trial.order().withNumber(1));
		trial.atEnd(() -> keys.forEach((key) -> checkStored(trial, key)));
		return (caller) -> this.store.putBoth(keys.get(0), keys.get(1), trial.value());
	}

	private Operation list(Trial trial) {
		List<Object> expected = Collections.nCopies(fill(trial, trial.size(), trial.value()).size(), trial.value());
		return (caller) -> this.store.list(trial.name() + "/", Order.class)
			.thenAccept((values) -> Trial.check(expected.equals(values), "The list differs from the stored values"));
	}

	private Operation watch(Trial trial, int watches) throws Exception {
		String key = keys(trial, 1).get(0);
		if (trial.listens()) {
			this.store.put(key, trial.value()).join();
			Map<Long, Integer> seen = new ConcurrentHashMap<>();
			for (int i = 0; i < watches; i++) {
				trial.atEnd(this.store.watch(key, Order.class, (order) -> {
					if (seen.merge(order.number(), 1, Integer::sum) == watches) {
						seen.remove(order.number());
						trial.received(order);
					}
				}));
			}
		}
		return trial.delivery((order) -> this.store.putWatched(key, order));
	}

	private Operation lock(Trial trial) {
		List<String> names = keys(trial, trial.callers());
		LongAdder sections = new LongAdder();
		return counted(trial, sections::sum, (caller) -> this.store.withLock(names.get(caller), sections::increment));
	}

	/** A file lock detects a second holder, in this process or in the other one. */
	private Operation contendedLock(Trial trial) throws IOException {
		FileChannel file = FileChannel.open(trial.folder().resolve(trial.name() + ".lock"), StandardOpenOption.CREATE,
				StandardOpenOption.WRITE);
		trial.atEnd(file);
		LongAdder sections = new LongAdder();
		return counted(trial, sections::sum, (caller) -> this.store.withLock(trial.name(), () -> {
			try (FileLock exclusive = file.tryLock()) {
				Trial.check(exclusive != null, "The lock has two holders");
				sections.increment();
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}));
	}

	private Operation election(Trial trial) {
		AtomicLong elections = new AtomicLong();
		return Workload.blocking(() -> this.store.elect(trial.name() + "-" + elections.incrementAndGet()));
	}

	/** Checks at the end that each call has had its effect exactly once. */
	public static Operation counted(Trial trial, LongSupplier effects, Operation operation) {
		LongAdder calls = new LongAdder();
		trial.atEnd(() -> Trial.check(effects.getAsLong() == calls.sum(),
				"%s calls had %s effects".formatted(calls, effects.getAsLong())));
		return (caller) -> {
			calls.increment();
			return operation.call(caller);
		};
	}

	private void checkStored(Trial trial, String key) {
		trial.checkValue(this.store.get(key, trial.value().getClass()).join());
	}

	private List<String> fill(Trial trial, int count, Object value) {
		List<String> keys = keys(trial, count);
		CompletableFuture
			.allOf(keys.stream().map((key) -> this.store.put(key, value)).toArray(CompletableFuture<?>[]::new))
			.join();
		return keys;
	}

	private static List<String> keys(Trial trial, int count) {
		return IntStream.range(0, count).mapToObj((i) -> trial.name() + "/" + i).toList();
	}

}
