package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.RowContent;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;

/**
 * Decides when the other instances are told about this instance's rows. Each notification
 * holds a server-wide lock, and makes all other instances poll. Rows that follow each
 * other closely therefore share a notification, even if they have different writers. The
 * first row after a pause does not wait for others, because its writer may be waiting for
 * a response. This class must be used on the loop of the appender, except for
 * {@link #heard}.
 * <p>
 * A notification normally travels with an append. It needs a separate round trip only at
 * the end of a series, or if the effect of a row was not to be expected.
 * <p>
 * An instance that writes continuously does not need notifications, because each append
 * returns the rows of all writers. If all other instances do so, a row is announced only
 * if this instance then stays idle for as long as it takes to notice that they have
 * stopped.
 * <p>
 * Nothing is announced after an append that has taken longer than the others need to find
 * a row with their periodic poll. The notifications would slow down the appends, and thus
 * the renewals of leases, even further.
 */
final class Announcer {

	/**
	 * A caller that has a further write submits it within this time, unless the machine
	 * is overloaded.
	 */
	private static final long MIN_PAUSE_NANOS = Duration.ofMillis(1).toNanos();

	private static final Logger logger = Loggers.get(Announcer.class);

	private final LogStore store;

	private final long writer;

	private final Instances instances;

	private final Loop loop;

	private final AtomicBoolean scheduled = new AtomicBoolean();

	/** The highest index that another instance has announced since the last check. */
	private final AtomicLong heard = new AtomicLong();

	/** The last awaited row that no notification has covered, or 0. */
	private long pending;

	/** Whether the current append includes a notification. */
	private boolean included;

	/** The duration of the last append. */
	private long appendNanos;

	/** The moving average of {@link #appendNanos}, in milliseconds. */
	private double usualAppendMillis;

	/** The end of the last awaited row or notification. */
	private long idleSinceNanos;

	private long seriesEndNanos;

	/** When this instance has last sent a notification. */
	private long announcedNanos;

	/** When any notification has last covered the rows of this instance. */
	private long coveredNanos;

	Announcer(LogStore store, long writer, Instances instances, Loop loop) {
		this.store = store;
		this.writer = writer;
		this.instances = instances;
		this.loop = loop;
		this.announcedNanos = loop.clock().nanoTime();
		this.coveredNanos = this.announcedNanos;
		this.idleSinceNanos = this.announcedNanos;
	}

	/** Returns whether the append of a row, which is sent next, also announces it. */
	boolean announcesWith(RowContent content) {
		long now = this.loop.clock().nanoTime();
		this.included = (isPending(now) || mayBeAwaited(content)) && !isSlow() && isDue(now);
		return this.included;
	}

	private boolean isSlow() {
		return this.appendNanos > LogPoller.MAX_INTERVAL_NANOS;
	}

	private boolean isDue(long now) {
		if (areAllOthersBusy()) {
			return false;
		}
		if (now - this.idleSinceNanos >= pauseNanos()) {
			return now - this.coveredNanos >= LogPoller.spacingNanos(this.instances);
		}
		int writers = 1 + this.instances.countBusy(this.usualAppendMillis);
		return now - this.announcedNanos >= writers * LogPoller.MIN_INTERVAL_NANOS;
	}

	private boolean areAllOthersBusy() {
		return this.instances.countBusy(this.usualAppendMillis) >= this.instances.count() - 1;
	}

	/** Returns the pause that ends a series of rows. */
	private long pauseNanos() {
		return Math.clamp(this.appendNanos / 2, MIN_PAUSE_NANOS, LogPoller.MIN_INTERVAL_NANOS);
	}

	/** Predicts whether a row changes the revision, or has messages. */
	private static boolean mayBeAwaited(RowContent content) {
		return content.getTopicItemsCount() > 0 || content.getCommandsList().stream().anyMatch(Announcer::mayBeAwaited);
	}

	private static boolean mayBeAwaited(Command command) {
		return switch (command.getOperationCase()) {
			case PUT, DELETE, INCREMENT, PUBLISH, RELAY -> true;
			case TRANSACTION -> command.getTransaction().getSuccessList().stream().anyMatch(Announcer::mayBeAwaited);
			default -> false;
		};
	}

	private static boolean mayBeAwaited(Operation operation) {
		return switch (operation.getOperationCase()) {
			case PUT -> !Keys.isTransient(operation.getPut().getKey());
			case DELETE -> !Keys.isTransient(operation.getDelete().getKey());
			default -> operation.hasPublish();
		};
	}

	void confirmed(AppliedRow row, long sentNanos) {
		long now = this.loop.clock().nanoTime();
		boolean awaited = row.state().revision() != row.before().revision() || row.content().getTopicItemsCount() > 0;
		boolean inSeries = sentNanos - this.idleSinceNanos < pauseNanos();
		this.appendNanos = now - sentNanos;
		this.usualAppendMillis = Pace.average(this.usualAppendMillis, this.appendNanos / 1e6);
		if (this.included) {
			announced(sentNanos);
		}
		if (awaited && !isSlow() && !this.instances.isAlone()) {
			this.idleSinceNanos = now;
			this.seriesEndNanos = now + (areAllOthersBusy() ? (long) (1e6 * Pace.silenceMillis(this.usualAppendMillis))
					: inSeries ? pauseNanos() : 0);
			if (!this.included) {
				this.pending = row.index();
				this.loop.scheduleOnce(this.scheduled, this::announceIfDue, 0);
			}
		}
	}

	/** Records the notification of another instance, which covers all earlier rows. */
	void heard(long index) {
		this.heard.accumulateAndGet(index, Math::max);
	}

	private boolean isPending(long now) {
		if (this.heard.getAndSet(0) >= this.pending && this.pending != 0) {
			this.pending = 0;
			this.coveredNanos = now;
		}
		return this.pending != 0;
	}

	private void announceIfDue() {
		long now = this.loop.clock().nanoTime();
		if (!isPending(now)) {
			return;
		}
		long delay = Math.max(this.coveredNanos + LogPoller.spacingNanos(this.instances) - now,
				this.seriesEndNanos - now);
		if (delay > 0) {
			this.loop.scheduleOnce(this.scheduled, this::announceIfDue, delay);
			return;
		}
		try {
			this.store.announce(this.writer, this.pending);
		}
		catch (LogStoreException ex) {
			logger.debug("Failed to notify the other instances, which find the row with their next poll", ex);
		}
		announced(now);
		this.idleSinceNanos = this.loop.clock().nanoTime();
	}

	private void announced(long nanos) {
		this.pending = 0;
		this.announcedNanos = nanos;
		this.coveredNanos = nanos;
	}

}
