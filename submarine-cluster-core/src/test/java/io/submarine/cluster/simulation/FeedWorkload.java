package io.submarine.cluster.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.event.SimulatedEvents;
import io.submarine.cluster.metadata.MetadataChange;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;
import org.jspecify.annotations.Nullable;

/**
 * Reads the change feed with a watch that mirrors the store, a watch that starts at a
 * revision, and an event listener that is stopped, restarted and made to fail.
 */
final class FeedWorkload implements Workload {

	private final SimulatedProcess process;

	private final History history;

	private final Watch mirrorWatch;

	private final Map<String, String> mirror = new TreeMap<>();

	private final Sequence changes;

	private final Sequence events;

	private final SimulatedEvents.Listener listener;

	private boolean mirrorChanged;

	private long checkedRevision;

	private int failures;

	private boolean stopDuringCall;

	private boolean interruptedGap;

	FeedWorkload(SimulatedProcess process, @Nullable FeedWorkload predecessor) {
		this.process = process;
		this.history = process.history;
		this.mirrorWatch = process.template.watch(History.PREFIX, byte[].class, (change) -> {
			this.mirrorChanged = true;
			this.mirror.compute(change.key(), (key, before) -> change.value().map(History::idOf).orElse(null));
		});
		this.changes = new Sequence("a watch", (data) -> data.changes);
		watchChanges();
		boolean resumes = predecessor != null && process.events.hasSavedPosition();
		this.events = resumes ? predecessor.events : new Sequence("a listener", (data) -> data.events);
		this.events.mayRepeat = resumes;
		this.listener = process.events.newListener(this::handle, this::handleGap, this.events::startAfterNow);
		this.listener.start();
	}

	private void watchChanges() {
		// A revision alone does not identify a position once the data has been replaced.
		boolean fromRevision = this.history.now().isZero();
		this.changes.startAfterNow();
		this.changes.checked = fromRevision;
		if (fromRevision) {
			this.process.template.watch(History.PREFIX, byte[].class, new WatchListener<>() {

				@Override
				public void onNext(MetadataChange<byte[]> change) {
					FeedWorkload.this.changes.next(change.revision(),
							change.value().map(History::idOf).orElse(change.key()));
				}

				@Override
				public void onGap(FeedGap gap) {
					FeedWorkload.this.changes.gap(gap);
				}

			}, WatchOptions.after(0));
		}
	}

	private void handle(long revision, String id) {
		failIfRequested();
		this.events.next(revision, id);
	}

	private void handleGap(FeedGap gap) {
		// Gaps are rare, so a stop at a random time would hardly ever interrupt one.
		this.stopDuringCall |= !this.interruptedGap && this.process.random.nextBoolean();
		this.interruptedGap = this.stopDuringCall;
		failIfRequested();
		this.events.gap(gap);
	}

	private void failIfRequested() {
		if (this.stopDuringCall) {
			this.stopDuringCall = false;
			restartListener();
			throw new IllegalStateException("The listener was interrupted");
		}
		if (this.failures > 0) {
			this.failures--;
			throw new IllegalStateException("The listener has failed");
		}
	}

	@Override
	public void act() {
		switch (this.process.random.nextInt(8)) {
			case 0 -> restartListener();
			case 1 -> this.stopDuringCall = true;
			case 2 -> this.failures = 2;
			default -> this.process.store.read();
		}
	}

	private void restartListener() {
		if (this.listener.stop()) {
			this.process.note("stops its listener");
			this.process.loop.schedule(this.listener::start, this.process.upTo(2_000).plusMillis(1));
		}
	}

	@Override
	public void check() {
		long revision = this.mirrorWatch.revision();
		if (revision > 0 && (this.mirrorChanged || revision != this.checkedRevision)) {
			this.history.check(this.history.had(revision, (entries) -> History.ids(entries).equals(this.mirror)),
					"a watch differs from the store", this.process.name, revision, this.mirror);
			this.mirrorChanged = false;
			this.checkedRevision = revision;
		}
	}

	@Override
	public void checkRecovered() {
		this.history.check(this.mirror.equals(History.ids(this.history.current().stored())), "a watch is behind",
				this.process.name, this.mirror);
		this.changes.checkComplete();
		this.events.checkComplete();
	}

	/**
	 * Checks that a reader receives each item once and in order, unless a gap that covers
	 * the item has been reported.
	 */
	private final class Sequence {

		private final History history = FeedWorkload.this.history;

		private final String reader;

		private final Function<History.DataSet, NavigableMap<Long, String>> items;

		private final Set<String> received = new HashSet<>();

		private final List<FeedGap> gaps = new ArrayList<>();

		/** The data set and the revision after which all items are expected. */
		private History.@Nullable Write start;

		private History.@Nullable Write last;

		/** Whether the next item may be a redelivery, which follows a crash. */
		private boolean mayRepeat;

		private boolean checked = true;

		Sequence(String reader, Function<History.DataSet, NavigableMap<Long, String>> items) {
			this.reader = reader + " of " + FeedWorkload.this.process.name;
			this.items = items;
		}

		void startAfterNow() {
			if (this.start == null) {
				this.start = new History.Write(this.history.current(), this.history.current().state.revision());
			}
		}

		void gap(FeedGap gap) {
			this.history.note(this.reader + " has " + gap);
			this.history.check(this.history.dataSets.size() > 1 || gap.toRevision() <= this.history.current().trimmedTo,
					"a gap covers changes that are still retained", this.reader, gap);
			this.gaps.add(gap);
			if (this.history.dataSets.size() > 1) {
				this.last = null;
			}
		}

		void next(long revision, String item) {
			this.history.note(this.reader + " receives " + item + " at " + revision);
			History.DataSet data = this.history.dataSets.stream()
				.filter((each) -> item.equals(this.items.apply(each).get(revision)))
				.reduce((first, second) -> (this.last != null && this.last.data() == first) ? first : second)
				.orElse(null);
			this.history.check(data != null, "a reader receives an item that does not exist", this.reader, item);
			if (this.last != null && !this.mayRepeat) {
				this.history.check(this.last.data() != data || revision > this.last.revision(),
						"a reader receives an item twice or out of order", this.reader, item);
				this.history.check(this.last.data() == data, "a reader is not told that the data was replaced",
						this.reader, item);
			}
			this.mayRepeat = false;
			this.last = new History.Write(data, revision);
			this.received.add(revision + " " + item);
		}

		void checkComplete() {
			if (!this.checked) {
				return;
			}
			History.require(this.start != null, "a reader does not start", this.reader);
			History.DataSet data = this.history.current();
			this.items.apply(data)
				.tailMap((this.start.data() == data) ? this.start.revision() : 0, false)
				.forEach(
						(revision,
								item) -> this.history.check(
										this.received.contains(revision + " " + item) || this.gaps.stream()
											.anyMatch((gap) -> gap.fromRevision() <= revision
													&& revision <= gap.toRevision()),
										"a reader misses an item without a gap", this.reader, item, revision));
		}

	}

}
