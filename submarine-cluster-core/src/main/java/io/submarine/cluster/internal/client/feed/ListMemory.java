package io.submarine.cluster.internal.client.feed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.support.concurrent.Callbacks;

/**
 * Limits the memory that the unpaged lists of an instance collect at the same time. The
 * store may fill a quarter of the heap, so a few concurrent copies would exhaust the
 * heap. A list that fits into a single reply is not counted. Thread-safe.
 */
public final class ListMemory {

	/** The approximate size of the objects that represent an entry. */
	private static final int ENTRY_BYTES = 128;

	private final long maxBytes;

	private final AtomicLong used = new AtomicLong();

	public ListMemory(long maxBytes) {
		this.maxBytes = maxBytes;
	}

	public CompletableFuture<QueryReply> read(ClusterClient client, String what, Query query, Duration timeout) {
		CompletableFuture<Boolean> ended = new CompletableFuture<>();
		PrefixReader reader = new PrefixReader(client, client::query, (page) -> count(page, ended));
		CompletableFuture<QueryReply> result = new CompletableFuture<>();
		var _ = reader.read(what, query, timeout).whenComplete((reply, failure) -> {
			// The memory is released first, because the caller may list again at once.
			ended.complete(true);
			Callbacks.<QueryReply>completing(result).accept(reply, failure);
		});
		return result;
	}

	/**
	 * Counts a page until its list has ended, and returns a message if the limit is
	 * exceeded.
	 */
	private @Nullable String count(ScanPage page, CompletableFuture<?> ended) {
		long bytes = page.getSerializedSize() + (long) ENTRY_BYTES * page.getEntriesCount();
		long total = this.used.addAndGet(bytes);
		var _ = ended.thenRun(() -> this.used.addAndGet(-bytes));
		if (total <= this.maxBytes) {
			return null;
		}
		return ("the lists that this instance is reading exceed the limit of %s bytes (an eighth of the maximum "
				+ "heap size, -Xmx). Read the entries in pages with ReadOptions.limit().")
			.formatted(this.maxBytes);
	}

}
