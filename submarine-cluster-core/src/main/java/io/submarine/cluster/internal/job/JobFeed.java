package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.client.feed.EntryDeleted;
import io.submarine.cluster.internal.client.feed.EntryPut;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import io.submarine.cluster.internal.client.feed.FeedFollower;
import io.submarine.cluster.internal.client.feed.FeedItem;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Follows the job records in the change feed so that instructions from other instances
 * take effect immediately, and changed schedules are noticed. Accessed only on the
 * {@link Jobs} loop.
 */
final class JobFeed implements FeedFollower.Reader {

	private static final Logger logger = Loggers.get(Jobs.class);

	private final Jobs jobs;

	private final JobGroup group;

	private @Nullable FeedFollower follower;

	JobFeed(Jobs jobs, JobGroup group) {
		this.jobs = jobs;
		this.group = group;
	}

	void follow(boolean wanted) {
		if (wanted && this.follower == null) {
			this.follower = new FeedFollower(this.jobs.client, "the jobs", this.jobs.loop, this);
			this.follower.restart(Duration.ZERO);
		}
		else if (!wanted && this.follower != null) {
			this.follower.stop();
			this.follower = null;
		}
	}

	@Override
	public FeedFilter filter() {
		return FeedFilter.nothing().withEntries(Keys.JOBS);
	}

	@Override
	public CompletableFuture<FeedFollower.Start> read() {
		// Only the revision of the response matters, because each timer reads its own
		// record afterward.
		Query query = Query.newBuilder().setGet(Get.newBuilder().setKey(Keys.JOBS + "revision")).build();
		return this.jobs.client.query("watch the jobs", query, this.jobs.timeout).thenApply((reply) -> () -> {
			refresh();
			return FeedCursor.after(reply.getRevision()).in(reply.getHistory());
		});
	}

	@Override
	public void onItems(List<FeedItem> items) {
		for (FeedItem item : items) {
			if (item instanceof EntryPut receipt && receipt.entry().getKey().startsWith(Keys.OUTBOX_RECEIPTS)) {
				continue;
			}
			JobRecord record = (item instanceof EntryPut put) ? JobRecord.parse(put.entry().getValue().toByteArray())
					: null;
			if (record != null) {
				this.group.timers(record.name()).forEach((timer) -> timer.observed(record));
			}
			else if (item instanceof EntryDeleted deleted) {
				// The record of a job without a next run has expired, and must be
				// recreated.
				this.group.timers()
					.stream()
					.filter((timer) -> timer.isStoredIn(deleted.key()))
					.forEach(JobTimer::refresh);
			}
			else {
				refresh();
			}
		}
	}

	@Override
	public void onGap(FeedGap gap) {
		refresh();
	}

	@Override
	public void onError(Throwable error, FeedCursor cursor) {
		logger.warn("Failed to process a change to a job. This instance will read its jobs again.", error);
		if (this.follower != null) {
			this.follower.restart(Duration.ofSeconds(1));
		}
	}

	private void refresh() {
		this.group.timers().forEach(JobTimer::refresh);
	}

}
