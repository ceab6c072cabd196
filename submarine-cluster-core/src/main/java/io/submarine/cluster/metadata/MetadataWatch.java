package io.submarine.cluster.metadata;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.client.StaleEntries;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import io.submarine.cluster.internal.client.feed.FeedWatch;
import io.submarine.cluster.internal.protocol.Deletion;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.metadata.MetadataChange.Kind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.core.ParameterizedTypeReference;

/**
 * The {@link Watch} implementation for entries of the key-value store.
 * <p>
 * A watch that starts with the existing entries tracks the last revision of each key.
 * After a gap in the change feed or a restart of the client, the watch reloads the
 * entries and uses those revisions to report only the differences.
 */
final class MetadataWatch<T> extends FeedWatch implements Watch {

	private static final Logger logger = Loggers.get(Watch.class);

	private final MetadataCalls metadataCalls;

	private final String keyOrPrefix;

	private final boolean singleKey;

	private final String what;

	private final ParameterizedTypeReference<T> type;

	private final WatchListener<MetadataChange<T>> listener;

	/**
	 * The last known modification revision of each existing entry, by key. This is
	 * {@code null} if the watch reports only changes and does not load the existing
	 * entries.
	 */
	private final @Nullable Map<String, Long> present;

	private final StaleEntries stale;

	/** The first failure to deserialize an entry that was loaded. */
	private volatile @Nullable ReadFailedException loadFailure;

	private MetadataWatch(MetadataCalls metadataCalls, String keyOrPrefix, boolean singleKey,
			ParameterizedTypeReference<T> type, WatchListener<MetadataChange<T>> listener, WatchOptions options) {
		super(metadataCalls.client, "watch '" + keyOrPrefix + "'",
				singleKey ? FeedFilter.ofKey(keyOrPrefix) : FeedFilter.nothing().withEntries(keyOrPrefix),
				options.executorOr(metadataCalls.client.watchers()), options.revision(), metadataCalls.timeout);
		this.metadataCalls = metadataCalls;
		this.keyOrPrefix = keyOrPrefix;
		this.singleKey = singleKey;
		this.what = "watch '" + keyOrPrefix + "'";
		this.type = type;
		this.listener = listener;
		this.present = options.beginsWithPresent() ? new HashMap<>() : null;
		this.stale = metadataCalls.client.staleEntries();
	}

	static <T> MetadataWatch<T> ofPrefix(MetadataCalls metadataCalls, String prefix, ParameterizedTypeReference<T> type,
			WatchListener<MetadataChange<T>> listener, WatchOptions options) {
		MetadataCalls.checkPrefix("watch", prefix);
		return opened(new MetadataWatch<>(metadataCalls, prefix, false, type, listener, options));
	}

	static <T> MetadataWatch<T> ofKey(MetadataCalls metadataCalls, String key, ParameterizedTypeReference<T> type,
			WatchListener<MetadataChange<T>> listener, WatchOptions options) {
		MetadataCalls.checkKey("watch", key);
		return opened(new MetadataWatch<>(metadataCalls, key, true, type, listener, options));
	}

	private static <T> MetadataWatch<T> opened(MetadataWatch<T> watch) {
		watch.open();
		return watch;
	}

	@Override
	protected @Nullable CompletableFuture<Runnable> readPresent() {
		Map<String, Long> known = this.present;
		if (known == null) {
			return null;
		}
		// A key sorts before all longer keys that start with it.
		ReadOptions options = this.singleKey ? ReadOptions.limit(1) : ReadOptions.of();
		return ReplyReader
			.ofRead(this.what, this.metadataCalls.readPrefix(this.what, this.keyOrPrefix, options), (found) -> found)
			.toFuture(this.metadataCalls.client.callbacks())
			.thenApply((found) -> () -> reportDifferences(known, found));
	}

	/** An application must not begin with an incomplete copy of the entries. */
	@Override
	protected void checkOpened() {
		ReadFailedException failure = this.loadFailure;
		if (failure != null) {
			throw new ReadFailedException("%s failed. %s".formatted(this.what, failure.getMessage()),
					failure.getCause());
		}
	}

	/**
	 * Resets the tracked revisions after the cluster's data was replaced, so that every
	 * entry of the new history is reported. The keys are retained so that keys that are
	 * missing from the new history are reported as deleted.
	 */
	@Override
	protected void forgetPresent() {
		if (this.present != null) {
			this.present.replaceAll((key, revision) -> 0L);
		}
	}

	private void reportDifferences(Map<String, Long> known, QueryReply found) {
		enter(found.getHistory());
		List<MetadataChange<T>> changes = new ArrayList<>();
		Set<String> deleted = new HashSet<>(known.keySet());
		List<Entry> entries = found.getList()
			.getEntriesList()
			.stream()
			// A single key is queried as a prefix, so filter out longer keys.
			.filter((entry) -> isWatched(entry.getKey()))
			.sorted(Comparator.comparingLong(Entry::getModRevision))
			.toList();
		entries.forEach((entry) -> {
			deleted.remove(entry.getKey());
			Long before = known.put(entry.getKey(), entry.getModRevision());
			if (before == null || before < entry.getModRevision()) {
				MetadataChange<T> change = written(entry);
				changes.add(change);
				if (this.loadFailure == null) {
					this.loadFailure = change.unreadable();
				}
			}
		});
		for (String key : deleted) {
			known.remove(key);
			changes.add(removal(key, found.getRevision(), Kind.MISSING));
		}
		if (notify(changes)) {
			advance(found.getRevision());
		}
	}

	@Override
	public void onItems(List<FeedItem> items) {
		List<MetadataChange<T>> changes = new ArrayList<>(items.size());

		for (FeedItem item : items) {
			String key = item.hasPut() ? item.getPut().getKey() : item.getDeletion().getKey();
			if (item.hasPut() && isWatched(key)) {
				if (this.present != null) {
					this.present.put(key, item.getRevision());
				}
				changes.add(written(item.getPut()));
			}
			else if (item.hasDeletion() && isWatched(key)) {
				if (this.present != null) {
					this.present.remove(key);
				}
				changes.add(removal(key, item.getRevision(), kindOf(item.getDeletion())));
			}
		}
		notify(changes);
	}

	private boolean isWatched(String key) {
		return this.singleKey ? this.keyOrPrefix.equals(key) : Keys.selects(this.keyOrPrefix, key);
	}

	private MetadataChange<T> removal(String key, long revision, Kind kind) {
		this.stale.remove(this, key);
		return new MetadataChange<>(key, null, revision, kind, null);
	}

	private static Kind kindOf(Deletion deletion) {
		return switch (deletion.getCause()) {
			case DELETED -> Kind.DELETED;
			case EXPIRED -> Kind.EXPIRED;
			case LEASE_EXPIRED -> Kind.LEASE_EXPIRED;
			case LEASE_REVOKED -> Kind.LEASE_REVOKED;
			case UNRECOGNIZED -> Kind.MISSING;
		};
	}

	/**
	 * Returns the change for a written entry. If the value cannot be deserialized, the
	 * listener's error handler is called, and the change throws when it is asked for the
	 * value.
	 */
	private MetadataChange<T> written(Entry entry) {
		try {
			MetadataEntry<T> read = this.metadataCalls.codec.entry(entry, this.type);
			this.stale.remove(this, entry.getKey());
			return new MetadataChange<>(entry.getKey(), read, entry.getModRevision());
		}
		catch (ReadFailedException ex) {
			this.stale.add(this, entry.getKey());
			if (isClosed()) {
				// Another thread has closed the watch, and may have removed its keys.
				this.stale.removeAll(this);
			}
			report(ex);
			return new MetadataChange<>(entry.getKey(), null, entry.getModRevision(), Kind.PUT, ex);
		}
	}

	/**
	 * Calls the listener's error handler. An exception thrown by the handler is only
	 * logged, because propagating it would prevent the remaining changes from being
	 * delivered.
	 */
	private void report(Throwable error) {
		Callbacks
			.guard(() -> this.listener.onError(error),
					(ex) -> logger.error(
							"The onError method of the listener for {} threw an exception. The watch continues with "
									+ "the next change. The error being handled was: {}",
							this.what, error.toString(), ex));
	}

	/**
	 * Delivers the changes to the listener as one batch. Returns {@code false} if the
	 * watch was closed before the listener received all of them.
	 */
	private boolean notify(List<MetadataChange<T>> changes) {
		if (changes.isEmpty()) {
			return true;
		}
		Batch batch = new Batch(changes);
		Callbacks.guard(() -> this.listener.onBatch(batch), this::report);
		if (!batch.aborted) {
			advance(changes.getLast().revision());
		}
		return !batch.aborted;
	}

	@Override
	public void onGap(FeedGap gap) {
		if (this.present == null) {
			// The listener reloads its copy, and the watch may have missed a repair.
			this.stale.removeAll(this);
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
	 * The list of changes that is passed to {@link WatchListener#onBatch}, usually the
	 * changes made by one command. The default listener iterates with {@link #forEach},
	 * which stops as soon as the watch is closed. A listener that closes the watch in the
	 * middle of a batch therefore receives no further changes.
	 */
	private final class Batch extends AbstractList<MetadataChange<T>> {

		private final List<MetadataChange<T>> changes;

		private boolean aborted;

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

		/**
		 * Passes each change to the action until the watch is closed. Several changes can
		 * share a revision, so the watch advances to a revision only after the last
		 * change with that revision has been processed.
		 */
		@Override
		public void forEach(Consumer<? super MetadataChange<T>> action) {
			for (int i = 0; i < this.changes.size(); i++) {
				if (isClosed()) {
					this.aborted = true;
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
