package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Instances compete for the last room in the store with pipelined writes, while responses
 * are lost and statements arrive late. Writes that are refused before the append must
 * behave as if the state machine had refused them.
 */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class FullStoreSimulationTests {

	private static final int STORE_BYTES = 100_000;

	@Test
	void everyWriteEndsAsReportedAndOnlyWritesThatDoNotFitAreRefused() {
		Seeds.forEach(Seeds.count(20), (seed) -> new Run(seed).run());
	}

	private static final class Run extends LogTestSupport {

		private final long seed;

		private final Random random;

		private final List<LogInstance> instances = new ArrayList<>();

		/** The size of each value that the acknowledged writes have left. */
		private final Map<String, Integer> sizes = new HashMap<>();

		private int refusals;

		Run(long seed) {
			this.seed = seed;
			this.random = new Random(seed);
		}

		void run() {
			for (String host : List.of("a", "b", "c")) {
				LogInstance instance = start(host,
						(options) -> options.limits = options.limits.toBuilder().setMaxStoreBytes(STORE_BYTES).build());
				await(instance.put(host));
				this.instances.add(instance);
			}
			for (int round = 0; round < 20; round++) {
				List<Write> writes = new ArrayList<>();
				for (int i = 0; i < 20; i++) {
					writes.add(startWrite());
				}
				writes.forEach(this::awaitOutcome);
				this.database.deliverLateStatements();
				checkValues();
				useTheRemainingRoom();
			}
			assertThat(this.refusals).as("refusals with seed %s", this.seed).isPositive();
		}

		private Write startWrite() {
			int writer = this.random.nextInt(this.instances.size());
			LogInstance instance = this.instances.get(writer);
			switch (this.random.nextInt(40)) {
				case 0 -> instance.store.loseNextResponse();
				case 1 -> instance.store.delayNextAppend();
				case 2 -> this.database.deliverLateStatements();
				case 3, 4, 5 -> this.time.advance(Duration.ofMillis(this.random.nextInt(300)));
				default -> {
				}
			}
			// Only one instance writes a key, so the order of its writes is known.
			String key = "key-%s-%s".formatted(writer, this.random.nextInt(4));
			int size = (this.random.nextInt(4) == 0) ? 0 : this.random.nextInt(1, 40_000);
			return new Write(key, size,
					(size == 0) ? instance.entries.delete(key) : instance.entries.put(key, new byte[size]));
		}

		private void awaitOutcome(Write write) {
			await(10, write.call()::isDone);
			if (write.call().isCompletedExceptionally()) {
				assertThat(write.call().exceptionNow()).as("seed %s", this.seed)
					.isInstanceOfSatisfying(NotAppliedException.class,
							(ex) -> assertThat(ex.reason()).isEqualTo(NotAppliedException.Reason.STORE_FULL));
				this.refusals++;
			}
			else {
				this.sizes.put(write.key(), write.size());
			}
		}

		private void checkValues() {
			LogInstance reader = anyInstance();
			this.sizes.forEach((key,
					size) -> assertThat(
							await(reader.entries.get(key, byte[].class)).map((value) -> value.length).orElse(0))
						.as("%s with seed %s", key, this.seed)
						.isEqualTo(size));
		}

		/** Each writer may not have seen yet that the previous one has made room. */
		private void useTheRemainingRoom() {
			for (int i = 0; i < 2; i++) {
				// The rest is for the keys and the overhead of the entries.
				int room = STORE_BYTES - 10_000 - this.sizes.values().stream().mapToInt(Integer::intValue).sum();
				if (room > 0) {
					LogInstance writer = anyInstance();
					await(writer.entries.put("rest", new byte[room]));
					await(writer.entries.delete("rest"));
				}
			}
		}

		private LogInstance anyInstance() {
			return this.instances.get(this.random.nextInt(this.instances.size()));
		}

	}

	/** A put of a value of this size, or a deletion if the size is 0. */
	private record Write(String key, int size, CompletableFuture<?> call) {
	}

}
