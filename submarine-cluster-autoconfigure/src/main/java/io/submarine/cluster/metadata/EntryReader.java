package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import org.jspecify.annotations.Nullable;

/**
 * Reads all entries under a prefix at one revision, without blocking a thread: by one
 * query if they fit into its answer, otherwise by a stream of pages.
 */
final class EntryReader implements StreamReceiver<ScanPage> {

	/** Asks for no entries at all if they do not fit: the stream brings them. */
	private static final int ALL_OR_NONE = Integer.MAX_VALUE;

	private final MetadataCalls metadataCalls;

	private final String what;

	private final long deadline;

	private final CompletableFuture<Found> result = new CompletableFuture<>();

	private final List<Entry> entries = new ArrayList<>();

	private long revision;

	/** Of the query. If the pages are of later data, a watch reads once too often. */
	private long dataSet;

	private Duration staleness = Duration.ZERO;

	private volatile @Nullable StreamCall pages;

	EntryReader(MetadataCalls metadataCalls, String what) {
		this.metadataCalls = metadataCalls;
		this.what = what;
		this.deadline = this.metadataCalls.nanoTime() + metadataCalls.timeout.toNanos();
	}

	CompletableFuture<Found> read(String prefix, ReadOptions options) {
		Query query = options.query()
			.setList(ListQuery.newBuilder()
				.setPrefix(prefix)
				.setLimit(options.isPage() ? options.limit : ALL_OR_NONE)
				.setAfter(options.after))
			.build();
		var unused = this.metadataCalls.observed.query(this.what, query, remaining()).whenComplete((reply, failure) -> {
			if (failure != null) {
				this.result.completeExceptionally(failure);
			}
			else if (reply.getList().getMore() && !options.isPage()) {
				this.staleness = Duration.ofMillis(reply.getStalenessMillis());
				this.dataSet = reply.getDataSet();
				readPages(prefix, options);
			}
			else {
				this.result.complete(new Found(reply.getList().getEntriesList(), reply.getList().getMore(),
						reply.getDataSet(), reply.getRevision(), Duration.ofMillis(reply.getStalenessMillis())));
			}
		});
		return this.result;
	}

	private void readPages(String prefix, ReadOptions options) {
		StreamCall opened = this.metadataCalls.observed.scan(ScanRequest.newBuilder()
			.setPrefix(prefix)
			.setConsistency(options.consistency())
			.setMinRevision(options.minRevision)
			.build(), this);
		this.pages = opened;
		Loop.Task end = this.metadataCalls.client.scheduler().schedule(() -> {
			if (this.result.completeExceptionally(new ReadFailedException(
					"%s failed: not all entries arrived within its time limit".formatted(this.what), null))) {
				opened.cancel();
			}
		}, remaining(), Runnable::run);
		var unused = this.result.whenComplete((found, failure) -> end.cancel());
		opened.request(1);
	}

	private Duration remaining() {
		return Duration.ofNanos(Math.max(1_000_000, this.deadline - this.metadataCalls.nanoTime()));
	}

	@Override
	public void onNext(ScanPage page) {
		this.entries.addAll(page.getEntriesList());
		this.revision = page.getRevision();
		StreamCall opened = this.pages;
		if (opened != null) {
			opened.request(1);
		}
	}

	@Override
	public void onEnd() {
		this.result.complete(new Found(this.entries, false, this.dataSet, this.revision, this.staleness));
	}

	@Override
	public void onFailure(LinkException failure) {
		this.result
			.completeExceptionally(new ReadFailedException(this.what + " failed: " + failure.getMessage(), failure));
	}

	record Found(List<Entry> entries, boolean more, long dataSet, long revision, Duration staleness) {

	}

}
