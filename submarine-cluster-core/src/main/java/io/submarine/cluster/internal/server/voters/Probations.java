package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.voters.ServerReports.Received;

/**
 * Tracks on the only voter for how long the standbys that have lost a takeover have been
 * responding promptly. A second voter is part of every quorum, so a standby whose link is
 * still unreliable would cause the next takeover. Immutable.
 *
 * @param promptNanos for each such standby, keyed by server ID, the time since which no
 * response has been late
 */
record Probations(Map<Integer, Long> promptNanos) {

	static final Probations NONE = new Probations(Map.of());

	/**
	 * The lower limit for the time after which a response is late. That time includes the
	 * interval between two requests.
	 */
	private static final Duration MIN_LATENESS = Duration.ofMillis(700);

	/**
	 * Returns the probations after the given responses. A response is late if a follower
	 * would have lost its leader in the same time.
	 */
	Probations after(ServerReports.Answers answers, Duration electionTimeout, long now) {
		long lateNanos = Math.max(MIN_LATENESS.toNanos(), electionTimeout.toNanos());
		Map<Integer, Long> next = new TreeMap<>();
		for (Received received : answers.others().values()) {
			ServerReport standby = received.report();
			if (standby.getProbationMillis() > 0) {
				boolean late = now - received.askedNanos() > lateNanos;
				next.put(standby.getId(), late ? now : this.promptNanos.getOrDefault(standby.getId(), now));
			}
		}
		return new Probations(next);
	}

	/**
	 * Returns whether the given standby must not be promoted yet.
	 */
	boolean holdsBack(ServerReport standby, long now) {
		Long since = this.promptNanos.get(standby.getId());
		return since != null && now - since < TimeUnit.MILLISECONDS.toNanos(standby.getProbationMillis());
	}

	boolean isEmpty() {
		return this.promptNanos.isEmpty();
	}

}
