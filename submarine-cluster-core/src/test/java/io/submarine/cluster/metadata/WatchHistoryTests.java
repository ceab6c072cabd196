package io.submarine.cluster.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Closes and resumes a watch at random, and compares the delivered changes with the
 * contents of the store.
 */
class WatchHistoryTests {

	private static final int CHANGES = 300;

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	private final ExecutorService listenerThread = Executors.newSingleThreadExecutor();

	@AfterEach
	void stop() {
		this.client.stop();
		this.listenerThread.shutdown();
	}

	@RepeatedTest(5)
	void resumedWatchSeesEachChangeOnceAndRebuildsTheEntries() throws Exception {
		long seed = System.nanoTime();
		Random random = new Random(seed);
		List<MetadataChange<Integer>> seen = new CopyOnWriteArrayList<>();
		long last = 0;
		Watch watch = watch(seen, 0);
		for (int i = 0; i < CHANGES; i++) {
			last = Math.max(last, change(random, i));
			if (random.nextInt(10) == 0) {
				watch.close();
				// Wait for any running listener call, because that call can still advance
				// the revision of the watch.
				this.listenerThread.submit(() -> {
				}).get();
				watch = watch(seen, watch.revision());
			}
		}
		Watch resumed = watch;
		long end = last;
		await().until(() -> resumed.revision() >= end);
		watch.close();
		assertThat(seen).as("seed %s", seed).map(MetadataChange::revision).doesNotHaveDuplicates().isSorted();
		assertThat(replay(seen)).as("seed %s", seed).isEqualTo(present());
	}

	private Watch watch(List<MetadataChange<Integer>> seen, long revision) {
		return this.metadata.watch("k/", Integer.class, seen::add, WatchOptions.after(revision),
				WatchOptions.executor(this.listenerThread));
	}

	private long change(Random random, int number) {
		String key = "k/" + random.nextInt(8);
		return switch (random.nextInt(4)) {
			case 0 -> this.metadata.commit(Transaction.create().thenDelete(key)).revision();
			case 1 -> this.metadata.put("other/" + number, number).modRevision();
			case 2 ->
				this.metadata.commit(Transaction.create().thenPut(key, number).thenPut("other/a", 0).thenDelete("k/0"))
					.revision();
			default -> this.metadata.put(key, number).modRevision();
		};
	}

	private static Map<String, Integer> replay(List<MetadataChange<Integer>> changes) {
		Map<String, Integer> entries = new TreeMap<>();
		for (MetadataChange<Integer> change : changes) {
			change.value()
				.ifPresentOrElse((value) -> entries.put(change.key(), value), () -> entries.remove(change.key()));
		}
		return entries;
	}

	private Map<String, Integer> present() {
		Map<String, Integer> entries = new TreeMap<>();
		List<MetadataEntry<Integer>> all = new ArrayList<>(this.metadata.list("k/", Integer.class).entries());
		all.forEach((entry) -> entries.put(entry.key(), entry.value()));
		return entries;
	}

}
