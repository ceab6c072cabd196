package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests {@link BulkPacing} with writers that take turns on a slow database. */
class BulkPacingTests {

	private static final int BYTES = 512 * 1024;

	private static final long TURN_NANOS = Duration.ofMillis(100).toNanos();

	private static final int WRITERS = 50;

	private static final int BATCHES = 2000;

	/** Without pauses, each renewal would wait for five seconds. */
	@Test
	void fiftyWritersKeepTheQueueShortWithoutLosingThroughput() {
		Queue<Arrival> arrivals = new PriorityQueue<>(Comparator.comparingLong(Arrival::nanos));
		Stream.generate(() -> new Arrival(0, new BulkPacing(0))).limit(WRITERS).forEach(arrivals::add);
		long now = 0;
		long longest = 0;
		for (int batch = 0; batch < BATCHES; batch++) {
			Arrival next = arrivals.remove();
			now = Math.max(now, next.nanos()) + TURN_NANOS;
			next.pacing().ended(BYTES, next.nanos(), now);
			arrivals.add(new Arrival(now + next.pacing().delayNanos(BYTES, now), next.pacing()));
			// The first batches have all arrived at once.
			longest = (batch >= 2 * WRITERS) ? Math.max(longest, now - next.nanos()) : 0;
		}
		assertThat(Duration.ofNanos(longest)).isLessThan(Duration.ofMillis(1500));
		assertThat(now).isLessThan(BATCHES * TURN_NANOS * 11 / 10);
	}

	@Test
	void pauseAfterAnOutageIsLimitedAndIsForgottenWhileIdle() {
		BulkPacing pacing = new BulkPacing(0);
		long now = Duration.ofMinutes(1).toNanos();
		pacing.ended(BYTES, 0, now);
		assertThat(Duration.ofNanos(pacing.delayNanos(BYTES, now))).isEqualTo(Duration.ofSeconds(4));
		pacing.ended(BYTES, 2 * now, 2 * now);
		assertThat(pacing.delayNanos(BYTES, 2 * now)).isZero();
	}

	private record Arrival(long nanos, BulkPacing pacing) {
	}

}
