package io.submarine.cluster.internal.task;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Plan;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskSchedule;
import org.springframework.scheduling.support.CronExpression;

/**
 * Evaluates a cron schedule. The results depend only on the arguments and on the time
 * zone data.
 */
public final class Planner {

	/** Counting is limited, because each scheduled time takes a few microseconds. */
	static final int MAX_COUNT = 10_000;

	/** Matches an expression whose minute or hour is not fixed. */
	private static final Pattern PERIODIC = Pattern.compile("(?i)@hourly|\\S+\\s+(\\S+\\s+)?\\S*[*/].*");

	private final CronExpression expression;

	private final ZoneRules rules;

	private final boolean periodic;

	public Planner(TaskSchedule schedule) {
		this.expression = CronExpression.parse(schedule.getCron());
		this.rules = ZoneId.of(schedule.getZone()).getRules();
		this.periodic = PERIODIC.matcher(schedule.getCron()).matches();
	}

	/**
	 * Completes a plan. Only the most recent scheduled time can run.
	 * @param now the current time of the cluster clock
	 * @param ableSince since when the worker has been able to run the task. A run that
	 * has only waited for its turn since then is not late
	 * @param maxDelay how long before that time a run may have been due
	 */
	Plan plan(Plan offer, long now, long ableSince, long maxDelay) {
		long covered = offer.getCoveredMillis();
		long first = after(covered);
		if (first > now) {
			return offer.toBuilder().setUntilMillis(covered).setNextMillis(first).build();
		}
		long last = last(first, now);
		boolean late = Math.max(ableSince, offer.getIdleSinceMillis()) - last > maxDelay;
		int missed = late ? 1 : 0;
		for (long time = first; time < last && missed < MAX_COUNT; time = after(time)) {
			missed++;
		}
		return offer.toBuilder()
			.setUntilMillis(last)
			.setRun(!late)
			.setMissed(missed)
			.setNextMillis(after(last))
			.build();
	}

	/** Uses a binary search, because a job may have missed millions of runs. */
	private long last(long first, long until) {
		long last = first;
		long high = until;
		while (after(last) <= high) {
			long middle = last + (high - last) / 2;
			long time = after(middle);
			if (time <= high) {
				last = time;
			}
			else {
				high = middle;
			}
		}
		return last;
	}

	/**
	 * Returns the first scheduled time after the given one, or {@link TaskKeys#NEVER}.
	 * The expression is evaluated without a zone, because Spring mishandles transitions.
	 */
	public long after(long millis) {
		Instant time = Instant.ofEpochMilli(millis);
		Instant next = this.periodic ? nextPeriodic(time) : nextFixed(time);
		return (next != null) ? next.toEpochMilli() : TaskKeys.NEVER;
	}

	/** Runs a skipped time when its gap ends, and a doubled time only once. */
	private @Nullable Instant nextFixed(Instant after) {
		LocalDateTime local = this.expression.next(LocalDateTime.ofInstant(after, this.rules.getOffset(after)));
		for (; local != null; local = this.expression.next(local)) {
			ZoneOffsetTransition transition = this.rules.getTransition(local);
			Instant time = (transition != null && transition.isGap()) ? transition.getInstant()
					: local.toInstant(this.rules.getOffset(local));
			if (time.isAfter(after)) {
				return time;
			}
		}
		return null;
	}

	/** Runs whenever the local clock shows a matching time. */
	private @Nullable Instant nextPeriodic(Instant after) {
		Instant from = after;
		ZoneOffset offset = this.rules.getOffset(after);
		ZoneOffsetTransition transition = this.rules.nextTransition(after);
		// A time that only ever occurs in a gap would be searched forever.
		for (int i = 0; i < MAX_COUNT; i++) {
			LocalDateTime local = this.expression.next(LocalDateTime.ofInstant(from, offset));
			if (local == null || transition == null || local.toInstant(offset).isBefore(transition.getInstant())) {
				return (local != null) ? local.toInstant(offset) : null;
			}
			from = transition.getInstant().minusMillis(1);
			offset = transition.getOffsetAfter();
			transition = this.rules.nextTransition(transition.getInstant());
		}
		return null;
	}

}
