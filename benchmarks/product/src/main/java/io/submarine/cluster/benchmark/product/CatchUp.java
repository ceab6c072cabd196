package io.submarine.cluster.benchmark.product;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;

/** Reads the events that a reader has missed, and counts them. */
final class CatchUp implements WatchListener<ClusterEvent<Stamp>> {

	private final long wanted;

	private final CompletableFuture<Void> done = new CompletableFuture<>();

	private long read;

	private CatchUp(long wanted) {
		this.wanted = wanted;
	}

	/**
	 * Reads missed events, and measures how fast they arrive.
	 * @param events the events of the cluster
	 * @param request the revision to begin at, and how many events to read
	 * @return how many were read in a second
	 */
	static Message run(ClusterEventPublisher events, Message request) throws Exception {
		CatchUp reader = new CatchUp(request.number("events"));
		long begun = System.nanoTime();
		Watch reading = events.subscribe(Stamp.class, reader, WatchOptions.after(request.number("from") - 1));
		reader.done.get(1, TimeUnit.MINUTES);
		double seconds = (System.nanoTime() - begun) / 1e9;
		reading.close();
		return Message.of("done").with("rate", reader.wanted / seconds);
	}

	@Override
	public void onNext(ClusterEvent<Stamp> event) {
		if (++this.read >= this.wanted) {
			this.done.complete(null);
		}
	}

	@Override
	public void onGap(FeedGap gap) {
		this.done.completeExceptionally(new IllegalStateException("The cluster no longer keeps " + gap));
	}

	@Override
	public void onError(Throwable error) {
		this.done.completeExceptionally(error);
	}

}
