package io.submarine.cluster.metadata;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.feed.EntryDeleted;
import io.submarine.cluster.internal.feed.EntryPut;
import io.submarine.cluster.internal.feed.FeedCursor;
import io.submarine.cluster.internal.feed.FeedFilter;
import io.submarine.cluster.internal.feed.FeedItem;
import io.submarine.cluster.internal.feed.FeedWatch;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.QueryReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.ParameterizedTypeReference;

/**
 * A watch of entries. A watch that begins with the present entries remembers the revision
 * of each. So it can report only the differences after a gap or a restart of the client.
 */
final class MetadataWatch<T> extends FeedWatch implements Watch {

	private static final Logger logger = LoggerFactory.getLogger(Watch.class);

	private final MetadataCalls metadataCalls;

	private final String keyOrPrefix;

	private final String what;

	private final ParameterizedTypeReference<T> type;

	private final WatchListener<MetadataChange<T>> listener;

	/** The revision of each present entry; null if this watch reports only changes. */
	private final @Nullable Map<String, Long> present;

	private MetadataWatch(MetadataCalls metadataCalls, String keyOrPrefix, ParameterizedTypeReference<T> type,
			WatchListener<MetadataChange<T>> listener, WatchOptions options) {
		super(metadataCalls.client, "watch '" + keyOrPrefix + "'", FeedFilter.nothing().withEntries(keyOrPrefix),
				options.executorOr(metadataCalls.client.watchers()), options.revision(), metadataCalls.timeout);
		this.metadataCalls = metadataCalls;
		this.keyOrPrefix = keyOrPrefix;
		this.what = "watch '" + keyOrPrefix + "'";
		this.type = type;
		this.listener = listener;
		this.present = options.beginsWithPresent() ? new HashMap<>() : null;
	}

	static <T> MetadataWatch<T> open(MetadataCalls metadataCalls, String keyOrPrefix,
			ParameterizedTypeReference<T> type, WatchListener<MetadataChange<T>> listener, WatchOptions options) {
		MetadataCalls.checkPrefix("watch", keyOrPrefix);
		MetadataWatch<T> watch = new MetadataWatch<>(metadataCalls, keyOrPrefix, type, listener, options);
		watch.open();
		return watch;
	}

	@Override
	protected @Nullable CompletableFuture<Runnable> readPresent() {
		Map<String, Long> known = this.present;
		return (known == null) ? null : this.metadataCalls.readPrefix(this.what, this.keyOrPrefix, ReadOptions.of())
			.thenApply((found) -> () -> reportDifferences(known, found));
	}

	/** The keys stay, so that those which the new data lacks are reported as deleted. */
	@Override
	protected void forgetPresent() {
		if (this.present != null) {
			this.present.replaceAll((key, revision) -> 0L);
		}
	}

	private void reportDifferences(Map<String, Long> known, QueryReply found) {
		enter(found.getDataSet());
		List<MetadataChange<T>> changes = new ArrayList<>();
		Set<String> deleted = new HashSet<>(known.keySet());
		List<Entry> entries = found.getList()
			.getEntriesList()
			.stream()
			// For a single key, the answer also has longer keys that begin with it.
			.filter((entry) -> isWatched(entry.getKey()))
			.sorted(Comparator.comparingLong(Entry::getModRevision))
			.toList();
		entries.forEach((entry) -> {
			deleted.remove(entry.getKey());
			Long before = known.put(entry.getKey(), entry.getModRevision());
			if (before == null || before < entry.getModRevision()) {
				addChange(changes, entry);
			}
		});
		for (String key : deleted) {
			known.remove(key);
			changes.add(new MetadataChange<>(key, Optional.empty(), found.getRevision()));
		}
		if (notify(changes)) {
			advance(found.getRevision());
		}
	}

	@Override
	public void onItems(List<FeedItem> items) {
		List<MetadataChange<T>> changes = new ArrayList<>(items.size());

		for (FeedItem item : items) {
			if (item instanceof EntryPut put && isWatched(put.key())) {
				if (this.present != null) {
					this.present.put(put.key(), put.revision());
				}
				addChange(changes, put.entry());
			}
			else if (item instanceof EntryDeleted deletion && isWatched(deletion.key())) {
				if (this.present != null) {
					this.present.remove(deletion.key());
				}
				changes.add(new MetadataChange<>(deletion.key(), Optional.empty(), deletion.revision()));
			}
		}
		notify(changes);
	}

	private boolean isWatched(String key) {
		if (this.keyOrPrefix.isEmpty()) {
			return !Keys.isReserved(key);
		}
		return MetadataCalls.isPrefix(this.keyOrPrefix) || this.keyOrPrefix.equals(key);
	}

	/** A value that cannot be read does not keep the other changes from the listener. */
	private void addChange(List<MetadataChange<T>> changes, Entry entry) {
		try {
			changes.add(new MetadataChange<>(entry.getKey(),
					Optional.of(this.metadataCalls.codec.entry(entry, this.type)), entry.getModRevision()));
		}
		catch (ReadFailedException ex) {
			changes
				.add(new MetadataChange<>(entry.getKey(), Optional.empty(), entry.getModRevision(), Optional.of(ex)));
			report(ex);
		}
	}

	/** An error handler that throws must not cost the listener the other changes. */
	private void report(Throwable error) {
		try {
			this.listener.onError(error);
		}
		catch (Throwable ex) {
			logger.error("The error handler of {} failed on {}. The watch continues", this.what, error.toString(), ex);
		}
	}

	/** Returns false if the watch was closed before the listener had all changes. */
	private boolean notify(List<MetadataChange<T>> changes) {
		if (changes.isEmpty()) {
			return true;
		}
		Batch batch = new Batch(changes);
		try {
			this.listener.onBatch(batch);
		}
		catch (Throwable ex) {
			report(ex);
		}
		if (!batch.cut) {
			advance(changes.get(changes.size() - 1).revision());
		}
		return !batch.cut;
	}

	@Override
	public void onGap(FeedGap gap) {
		if (this.present == null) {
			this.listener.onGap(gap);
		}
		else {
			restart();
		}
	}

	@Override
	public void onError(Throwable error, FeedCursor cursor) {
		this.listener.onError(error);
	}

	/**
	 * The changes of one command. If the listener takes them one by one, it may close the
	 * watch at any of them and receives none after it.
	 */
	private final class Batch extends AbstractList<MetadataChange<T>> {

		private final List<MetadataChange<T>> changes;

		private boolean cut;

		Batch(List<MetadataChange<T>> changes) {
			this.changes = changes;
		}

		@Override
		public MetadataChange<T> get(int index) {
			return this.changes.get(index);
		}

		@Override
		public int size() {
			return this.changes.size();
		}

		/** A revision is handled when the last change that has it is handled. */
		@Override
		public void forEach(Consumer<? super MetadataChange<T>> action) {
			for (int i = 0; i < this.changes.size(); i++) {
				if (isClosed()) {
					this.cut = true;
					return;
				}
				MetadataChange<T> change = this.changes.get(i);
				action.accept(change);
				if (i + 1 == this.changes.size() || this.changes.get(i + 1).revision() > change.revision()) {
					advance(change.revision());
				}
			}
		}

	}

}
