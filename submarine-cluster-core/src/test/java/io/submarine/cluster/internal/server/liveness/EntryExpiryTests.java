package io.submarine.cluster.internal.server.liveness;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EntryExpiryTests {

	private final AtomicLong clock = new AtomicLong(10_000);

	private final AtomicInteger proposed = new AtomicInteger();

	private final Deque<Runnable> outcomes = new ArrayDeque<>();

	private ClusterState state = ClusterState.empty("test", DefaultLimits.limits());

	private final EntryExpiry expiries = new EntryExpiry(() -> this.state, this.clock::get,
			(command, applied, failed) -> {
				this.proposed.incrementAndGet();
				this.outcomes.add(() -> {
					apply(command);
					applied.run();
				});
			});

	private void apply(Command command) {
		this.state = ClusterStateMachine
			.apply(this.state, CommandBatch.newBuilder().setTimeMillis(this.clock.get()).addCommands(command).build())
			.state();
	}

	private void put(String key, long ttlMillis) {
		apply(Command.newBuilder().setPut(Put.newBuilder().setKey(key).setTtlMillis(ttlMillis)).build());
	}

	@Test
	void expiredEntriesAreDeletedInBatchesOfAThousand() {
		for (int i = 0; i < 100_000; i++) {
			put("codes/" + i, 1_000);
		}
		put("kept", 0);
		this.expiries.expire();
		assertThat(this.proposed).hasValue(0);
		this.clock.addAndGet(1_000);
		this.expiries.expire();
		this.expiries.expire();
		while (!this.outcomes.isEmpty()) {
			this.outcomes.remove().run();
		}
		assertThat(this.proposed).hasValue(100);
		assertThat(this.state.entryCount()).isOne();
	}

	@Test
	void nextExpiryCheckIsScheduledForTheEarliestExpiringEntry() {
		assertThat(this.expiries.nanosUntilDue()).isEqualTo(Long.MAX_VALUE);
		put("late", 5_000);
		put("early", 1_000);
		this.clock.addAndGet(900);
		assertThat(this.expiries.nanosUntilDue()).isEqualTo(100_000_000);
	}

	@Test
	void entryExpiresByTheLastLogTimestampIfTheLeadersClockIsBehind() {
		put("code", 1_000);
		this.clock.addAndGet(1_000);
		put("kept", 0);
		this.clock.addAndGet(-5_000);
		this.expiries.expire();
		this.outcomes.remove().run();
		assertThat(this.state.get("code")).isNull();
	}

}
