package io.submarine.cluster.internal.event;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.event.ClusterEvent;

/** Records the events that it receives. */
class RecordingHandler implements TestHandler {

	final List<ClusterEvent<?>> events = new CopyOnWriteArrayList<>();

	final List<FeedGap> gaps = new CopyOnWriteArrayList<>();

	final List<String> threads = new CopyOnWriteArrayList<>();

	@Override
	public void handle(ClusterEvent<?> event) throws Exception {
		this.threads.add(Thread.currentThread().getName());
		this.events.add(event);
	}

	@Override
	public void onGap(FeedGap gap) throws Exception {
		this.gaps.add(gap);
	}

	/** The ids of the notes, in the order they came. */
	List<String> notes() {
		return this.events.stream().map((event) -> ((Note) event.payload()).id()).toList();
	}

	void awaitEvents(int count) {
		TestListeners.await().until(() -> this.events.size() >= count);
	}

}
