package io.submarine.tutorial;

import java.util.Comparator;
import java.util.List;

/**
 * What the users have experienced during one event. An outage is a period in which no
 * replica is ready.
 */
record RequestCounts(long succeeded, long failed, long interrupted, long unrouted, long logouts,
		long longestOutageMillis, long slowestMillis) {

	static RequestCounts of(List<Request> requests) {
		long longestOutage = 0;
		Request firstUnrouted = null;
		for (Request request : requests.stream().sorted(Comparator.comparingLong(Request::start)).toList()) {
			if (firstUnrouted != null) {
				longestOutage = Math.max(longestOutage, request.start() - firstUnrouted.start());
			}
			if (request.outcome() != Outcome.NO_REPLICA) {
				firstUnrouted = null;
			}
			else if (firstUnrouted == null) {
				firstUnrouted = request;
			}
		}
		return new RequestCounts(count(requests, Outcome.SUCCEEDED), count(requests, Outcome.FAILED),
				count(requests, Outcome.INTERRUPTED), count(requests, Outcome.NO_REPLICA),
				count(requests, Outcome.LOGGED_OUT), longestOutage,
				requests.stream().mapToLong((request) -> request.end() - request.start()).max().orElse(0));
	}

	private static long count(List<Request> requests, Outcome outcome) {
		return requests.stream().filter((request) -> request.outcome() == outcome).count();
	}

	record Request(long start, long end, Outcome outcome) {
	}

	enum Outcome {

		SUCCEEDED,

		/** A ready replica has responded with an error, or has not responded in time. */
		FAILED,

		/**
		 * The request has failed because its process was killed or the database was down.
		 * The number of such requests depends on chance.
		 */
		INTERRUPTED,

		/** The load balancer had no ready replica. */
		NO_REPLICA,

		LOGGED_OUT;

		static final int NO_RESPONSE = 0;

		static Outcome of(int status, boolean processKilled, boolean databaseDown) {
			return switch (status) {
				case 200 -> SUCCEEDED;
				// An order without a session fails the CSRF check with status 403.
				case 302, 401, 403 -> LOGGED_OUT;
				// The library has given up instead of waiting for the database.
				case 503 -> FAILED;
				default -> (databaseDown || (processKilled && status == NO_RESPONSE)) ? INTERRUPTED : FAILED;
			};
		}

	}

}
