package io.submarine.cluster.internal.server.write;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;

import static org.assertj.core.api.Assertions.assertThat;

/** Measures the latency of writes to a simulated log whose commits take 2 ms. */
class GatheringTests {

	private static final long COMMIT_MICROS = 2_000;

	@Test
	void singleCallerWaitsOnlyForItsCommit() {
		Log log = new Log(true);
		log.writeRepeatedly(100);
		assertThat(log.meanMicros()).isEqualTo(COMMIT_MICROS);
	}

	@ParameterizedTest
	@ValueSource(ints = { 2, 16, 200 })
	void callersThatWriteAgainAtOnceWaitForOneCommitInsteadOfTwo(int callers) {
		assertThat(repeating(false, callers)).isGreaterThan(1.8 * COMMIT_MICROS);
		assertThat(repeating(true, callers)).isLessThan(1.15 * COMMIT_MICROS);
	}

	private static double repeating(boolean gathers, int callers) {
		Log log = new Log(gathers);
		for (int i = 0; i < callers; i++) {
			log.writeRepeatedly(400);
		}
		return log.meanMicros();
	}

	@ParameterizedTest
	@ValueSource(ints = { 100, 500, 2_000, 10_000 })
	void independentCallersAreHardlyDelayed(int meanGapMicros) {
		assertThat(independent(true, meanGapMicros)).isLessThan(1.04 * independent(false, meanGapMicros));
	}

	private static double independent(boolean gathers, int meanGapMicros) {
		Log log = new Log(gathers);
		log.writeAtRandom(meanGapMicros);
		return log.meanMicros();
	}

	@Test
	void slowCommitDoesNotCauseALongWait() {
		Gathering gathering = new Gathering();
		gathering.applied(10, 1, Duration.ofSeconds(3).toNanos(), 0);
		assertThat(Duration.ofNanos(gathering.delayNanos(1, 0))).hasMillis(5);
	}

	private static final class Log implements GroupCommit.Host {

		private final SimulatedScheduler time = new SimulatedScheduler(1);

		private final Loop loop = this.time.newLoop("log");

		private final RandomGenerator random = this.time.newRandom();

		private final GroupCommit commits = new GroupCommit(GroupCommit.Limits.DEFAULT, this.loop, this);

		private final List<Long> latencies = new ArrayList<>();

		private final boolean gathers;

		Log(boolean gathers) {
			this.gathers = gathers;
			this.commits.startLeading(1);
		}

		void writeRepeatedly(int maxPauseMicros) {
			this.loop.schedule(() -> write(() -> writeRepeatedly(maxPauseMicros)),
					1_000L * this.random.nextInt(maxPauseMicros));
		}

		void writeAtRandom(int meanGapMicros) {
			this.loop.schedule(() -> {
				writeAtRandom(meanGapMicros);
				write(() -> {
				});
			}, (long) (1_000L * meanGapMicros * this.random.nextExponential()));
		}

		private void write(Runnable then) {
			long begun = this.time.nanoTime();
			this.commits.submit(Command.getDefaultInstance(), (reply) -> {
				this.latencies.add((this.time.nanoTime() - begun) / 1_000);
				then.run();
			}, (refusal) -> {
				throw new AssertionError(refusal.getMessage());
			});
		}

		double meanMicros() {
			this.time.advance(Duration.ofMinutes(5), () -> this.latencies.size() >= 20_000);
			return this.latencies.stream().mapToLong(Long::longValue).average().orElseThrow();
		}

		@Override
		public boolean propose(GroupCommit.LogEntry entry, long term) {
			this.loop.schedule(
					() -> entry
						.applied(Collections.nCopies(entry.content().getCommandsCount(), Reply.getDefaultInstance())),
					1_000 * COMMIT_MICROS);
			return false;
		}

		@Override
		public boolean gathersCallers() {
			return this.gathers;
		}

		@Override
		public long logMillis() {
			return 0;
		}

		@Override
		public Refusal notLeader() {
			return Refusal.getDefaultInstance();
		}

		@Override
		public boolean hasSessionEnded(long session) {
			return false;
		}

		@Override
		public void proposed(int commands) {
		}

		@Override
		public void idle() {
		}

	}

}
