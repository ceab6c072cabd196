package io.submarine.cluster.internal.client.feed;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Reads all entries or members under a key prefix as a consistent snapshot at a single
 * revision, without blocking a thread. The reader first tries a single query. If the
 * result does not fit into one response, it falls back to a scan, which streams the
 * result in pages.
 *
 * @param client the client that performs the scan
 * @param queries sends the initial query
 * @param objection returns the reason why a page must not be kept, which fails the read,
 * or {@code null} to keep the page
 */
public record PrefixReader(ClusterClient client, QuerySender queries, Function<ScanPage, @Nullable String> objection) {

	public PrefixReader(ClusterClient client) {
		this(client, client::query, (page) -> null);
	}

	/**
	 * Reads all results of the given query.
	 * @param what a description of the operation and its target, for messages
	 * @param query a list query or a members query that sets neither {@code limit} nor
	 * {@code after}
	 * @param timeout the timeout for the entire read, including all pages
	 * @return a future for a single reply that contains all results, regardless of their
	 * size
	 */
	public CompletableFuture<QueryReply> read(String what, Query query, Duration timeout) {
		long deadline = this.client.scheduler().clock().nanoTime() + timeout.toNanos();
		// With the maximum limit, the server returns either all entries or, if they do
		// not fit into one response, none. This avoids transferring entries that the
		// scan would read again.
		Query whole = query.hasList()
				? query.toBuilder().setList(query.getList().toBuilder().setLimit(Integer.MAX_VALUE)).build() : query;
		CompletableFuture<QueryReply> result = new CompletableFuture<>();
		var _ = this.queries.query(what, whole, timeout).whenComplete(Callbacks.logged((reply, failure) -> {
			if (failure != null) {
				result.completeExceptionally(failure);
			}
			else if (reply.getList().getMore() || reply.getMembers().getMore()) {
				new Scan(what, query, reply, result).begin(deadline);
			}
			else {
				result.complete(reply);
			}
		}));
		return result;
	}

	/**
	 * Sends a query with the same contract as {@link ClusterClient#query}.
	 */
	@FunctionalInterface
	public interface QuerySender {

		CompletableFuture<QueryReply> query(String what, Query query, Duration timeout);

	}

	private final class Scan implements StreamReceiver<ScanPage> {

		private final String what;

		private final Query query;

		private final QueryReply.Builder all;

		private final CompletableFuture<QueryReply> result;

		private volatile StreamCall pages = StreamCall.ENDED;

		Scan(String what, Query query, QueryReply first, CompletableFuture<QueryReply> result) {
			this.what = what;
			this.query = query;
			this.all = first.toBuilder().clearResult();
			this.result = result;
		}

		void begin(long deadline) {
			this.pages = PrefixReader.this.client.scan(ScanRequest.newBuilder()
				.setMembers(this.query.hasMembers())
				.setPrefix(this.query.hasMembers() ? this.query.getMembers().getPrefix()
						: this.query.getList().getPrefix())
				.setConsistency(this.query.getConsistency())
				.setMinRevision(this.query.getMinRevision())
				.build(), this);

			Scheduler timer = PrefixReader.this.client.scheduler();
			Loop.Task end = timer.schedule(() -> fail("the timeout expired before all entries were received", null),
					Duration.ofNanos(Math.max(1_000_000, deadline - timer.clock().nanoTime())), Runnable::run);
			var _ = this.result.whenComplete((found, failure) -> end.cancel());
			this.pages.request(1);
		}

		@Override
		public void onNext(ScanPage page) {
			String objection = PrefixReader.this.objection.apply(page);
			if (objection != null) {
				fail(objection, null);
				return;
			}
			// The data may have been replaced since the initial query.
			this.all.setRevision(page.getRevision()).setHistory(page.getHistory());
			if (this.query.hasMembers()) {
				this.all.getMembersBuilder().addAllMembers(page.getMembersList());
			}
			else {
				this.all.getListBuilder().addAllEntries(page.getEntriesList());
			}
			this.pages.request(1);
		}

		@Override
		public void onEnd() {
			this.result.complete(this.all.build());
		}

		@Override
		public void onFailure(LinkException failure) {
			fail(failure.getMessage(), failure);
		}

		private void fail(@Nullable String why, @Nullable Throwable cause) {
			if (this.result.completeExceptionally(new ReadFailedException(this.what + " failed: " + why, cause))) {
				this.pages.cancel();
			}
		}

	}

}
