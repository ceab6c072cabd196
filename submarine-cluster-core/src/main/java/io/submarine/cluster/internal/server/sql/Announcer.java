package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

import org.slf4j.Logger;

import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;

/**
 * Decides when the other instances are told about this instance's rows. Each notification
 * delays the next append, holds a server-wide lock, and makes all other instances poll.
 * Rows that follow each other closely therefore share a notification. The first row after
 * a pause does not wait for others, because its writer may be waiting for an answer. This
 * class must be used on the loop of the appender.
 * <p>
 * A row is not announced if its append has taken longer than the others need to find it
 * with their periodic poll. When all instances write, the cost of the notifications grows
 * with the square of their number. That load would slow down the appends, and thus the
 * renewals of leases, even further.
 */
final class Announcer {

	/** A caller that has a further write submits it within this time. */
	private static final long PAUSE_NANOS = Duration.ofMillis(1).toNanos();

	private static final Logger logger = Loggers.get(Announcer.class);

	private final LogStore store;

	private final Instances instances;

	private final Loop loop;

	private final AtomicBoolean scheduled = new AtomicBoolean();

	/** The end of the last awaited row or notification. */
	private long idleSinceNanos;

	private long seriesEndNanos;

	private long announcedNanos;

	Announcer(LogStore store, Instances instances, Loop loop) {
		this.store = store;
		this.instances = instances;
		this.loop = loop;
		this.announcedNanos = loop.clock().nanoTime();
		this.idleSinceNanos = this.announcedNanos;
	}

	void confirmed(AppliedRow row, long sentNanos) {
		boolean awaited = row.state().revision() != row.before().revision() || row.content().getTopicItemsCount() > 0;
		if (awaited && this.loop.clock().nanoTime() - sentNanos <= LogPoller.MAX_INTERVAL_NANOS
				&& !this.instances.isAlone()) {
			boolean inSeries = sentNanos - this.idleSinceNanos < PAUSE_NANOS;
			this.idleSinceNanos = this.loop.clock().nanoTime();
			this.seriesEndNanos = this.idleSinceNanos + (inSeries ? PAUSE_NANOS : 0);
			this.loop.scheduleOnce(this.scheduled, this::announceIfDue, 0);
		}
	}

	private void announceIfDue() {
		long now = this.loop.clock().nanoTime();
		long elapsed = now - this.announcedNanos;
		long wanted = Math.max(LogPoller.spacingNanos(this.instances) - elapsed, this.seriesEndNanos - now);
		long delay = Math.min(wanted, LogPoller.MIN_INTERVAL_NANOS - elapsed);
		if (delay > 0) {
			this.loop.scheduleOnce(this.scheduled, this::announceIfDue, delay);
			return;
		}
		this.announcedNanos = now;
		try {
			this.store.announce();
		}
		catch (LogStoreException ex) {
			logger.debug("Failed to notify the other instances, which find the row with their next poll", ex);
		}
		this.idleSinceNanos = this.loop.clock().nanoTime();
	}

}
