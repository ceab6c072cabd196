package io.submarine.cluster.benchmark.product;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.benchmark.CommandLoop;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import io.submarine.cluster.internal.client.feed.FeedFollower;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.MemberChange;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;

/**
 * A client that counts changes of members in the feed, and writes the watched keys and
 * the data.
 */
public final class MemberObserver implements FeedFollower.Reader {

	private static final int VALUE_BYTES = 4_000;

	private static final int AT_ONCE = 50;

	private final Map<MemberChange.Kind, AtomicLong> counts = new ConcurrentHashMap<>();

	private final AtomicLong missed = new AtomicLong();

	private volatile long lastLostAt;

	private final AtomicLong keys = new AtomicLong();

	private MemberObserver() {
		for (MemberChange.Kind kind : MemberChange.Kind.values()) {
			this.counts.put(kind, new AtomicLong());
		}
	}

	/**
	 * Starts a client of the given servers.
	 * @param arguments all addresses
	 */
	public static void main(String[] arguments) {
		RoutedClusterClient client = ProductClient.start("observer", ProductClient.addresses(arguments[0]));
		MemberObserver observer = new MemberObserver();
		new FeedFollower(client, "the observer", client.watchers(), observer).startAndWait();
		ClusterMetadataTemplate metadata = MetadataTemplates.of(client);
		CommandLoop
			.run(Map.of("members", (request) -> observer.state(), "put", (request) -> observer.put(metadata, request),
					"store", (request) -> observer.store(metadata, request.number("bytes"))));
	}

	/** Pauses between puts: each is measured on a cluster that has handled the last. */
	private Message put(ClusterMetadataTemplate metadata, Message request) throws InterruptedException {
		for (int i = 0; i < request.number("count"); i++) {
			metadata.put(request.text("key"), ByteBuffer.allocate(Long.BYTES).putLong(System.nanoTime()).array());
			TimeUnit.MILLISECONDS.sleep(request.number("pause"));
		}
		return Message.of("done");
	}

	/** Adds entries until they have that size, or the store is full. */
	private Message store(ClusterMetadataTemplate metadata, long bytes) {
		byte[] value = new byte[VALUE_BYTES];
		ThreadLocalRandom.current().nextBytes(value);
		long stored = 0;
		try {
			for (; stored < bytes; stored += AT_ONCE * VALUE_BYTES) {
				IntStream.range(0, AT_ONCE)
					.mapToObj((i) -> metadata.async().put("bench-data/" + this.keys.incrementAndGet(), value))
					.toList()
					.forEach(CompletableFuture::join);
			}
			return Message.of("done").with("bytes", stored);
		}
		catch (CompletionException ex) {
			if (ex.getCause() instanceof NotAppliedException refused && refused.reason() == Reason.STORE_FULL) {
				return Message.of("done").with("bytes", stored).with("refusal", refused);
			}
			throw ex;
		}
	}

	private Message state() {
		Message state = Message.of("done").with("missed", this.missed.get()).with("lastLostAt", this.lastLostAt);
		for (Map.Entry<MemberChange.Kind, AtomicLong> count : this.counts.entrySet()) {
			state = state.with(count.getKey().name().toLowerCase(Locale.ROOT), count.getValue().get());
		}
		return state;
	}

	@Override
	public FeedFilter filter() {
		return FeedFilter.nothing().withMemberChanges();
	}

	@Override
	public CompletableFuture<FeedFollower.Start> read() {
		return CompletableFuture.completedFuture(() -> FeedCursor.from(1));
	}

	@Override
	public void onItems(List<FeedItem> items) {
		for (FeedItem item : items) {
			if (item.hasMember()) {
				this.counts.computeIfAbsent(item.getMember().getKind(), (kind) -> new AtomicLong()).incrementAndGet();
				if (item.getMember().getKind() == MemberChange.Kind.LOST) {
					this.lastLostAt = System.nanoTime();
				}
			}
		}
	}

	@Override
	public void onGap(FeedGap gap) {
		this.missed.addAndGet(gap.toRevision() - gap.fromRevision() + 1);
	}

	@Override
	public void onError(Throwable error, FeedCursor cursor) {
		error.printStackTrace();
	}

}
