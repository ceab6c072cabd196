package io.submarine.cluster.integration.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.integration.history.HistoryRecorder;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.MetadataChange;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.WatchListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Records the changes that a watch receives during a {@link Workload}. */
final class RecordingWatch implements WatchListener<MetadataChange<String>> {

	private final Map<String, Queue<Long>> versions = new ConcurrentHashMap<>();

	private final Queue<Long> revisions = new ConcurrentLinkedQueue<>();

	private final Queue<FeedGap> gaps = new ConcurrentLinkedQueue<>();

	private final HistoryRecorder history;

	RecordingWatch(HistoryRecorder history) {
		this.history = history;
	}

	@Override
	public void onNext(MetadataChange<String> change) {
		MetadataEntry<String> entry = change.entry();
		this.history.watched(entry.key(), entry.value(), entry.version());
		this.revisions.add(change.revision());
		this.versions.computeIfAbsent(entry.key(), (key) -> new ConcurrentLinkedQueue<>()).add(entry.version());
	}

	@Override
	public void onGap(FeedGap gap) {
		this.gaps.add(gap);
	}

	/**
	 * Waits for the watch to catch up, and asserts that it has received every version of
	 * every key.
	 */
	void awaitAllOf(ClusterMetadataTemplate client) {
		assertThat(this.versions).isNotEmpty();
		for (String key : List.copyOf(this.versions.keySet())) {
			long last = client.getEntry(key, String.class).orElseThrow().version();
			Queue<Long> seen = this.versions.get(key);
			await("version %s of '%s' in the watch".formatted(last, key)).until(() -> seen.contains(last));
			// A write of unknown outcome may have been applied since.
			assertThat(seen).startsWith(LongStream.rangeClosed(1, last).boxed().toArray(Long[]::new));
		}
		assertThat(new ArrayList<>(this.revisions)).isSorted().doesNotHaveDuplicates();
		assertThat(this.gaps).isEmpty();
	}

}
