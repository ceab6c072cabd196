package io.submarine.cluster.internal.server.replicated;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.protocol.StateChecksum;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.StateChecksums;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.stats.ServerObserver;
import io.submarine.cluster.internal.transport.raft.PeerIds;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests of {@link CorruptionCheck}. */
class CorruptionCheckTests {

	private static final long PERIOD = StateChecksums.MIN_PERIOD_MILLIS;

	private final List<PeerId> voters = new ArrayList<>();

	private final Server a = new Server("a");

	private final Server b = new Server("b");

	private final Server c = new Server("c");

	@Test
	void checksumIsComputedInTheBackgroundAtTheFirstLogEntryOfANewPeriod() {
		this.a.apply(1, "v");
		this.a.apply(PERIOD - 1, "v");
		this.a.apply(PERIOD, "v");
		this.a.apply(PERIOD + 1, "v");
		assertThat(this.a.checksums.recent()).isEmpty();
		assertThat(this.a.indexes()).containsExactly(3L);
	}

	@Test
	void replayOfALongLogComputesOneChecksum() {
		for (int i = 0; i < 100; i++) {
			this.a.apply(i * PERIOD, "v");
		}
		assertThat(this.a.indexes()).containsExactly(100L);
	}

	@Test
	void largeStateGetsChecksumsLessOften() {
		for (int i = 0; i < 80; i++) {
			this.a.apply(1, "v".repeat(60_000));
		}
		this.a.apply(PERIOD, "v");
		assertThat(this.a.indexes()).isEmpty();
		this.a.apply(2 * PERIOD, "v");
		assertThat(this.a.indexes()).containsExactly(82L);
	}

	@Test
	void idleServerRecomputesItsStateChecksumOnlyAfterTheLogIndexChanges() {
		this.a.apply(1, "v");
		this.a.checksums.tick(2, 1000);
		this.a.checksums.tick(2, 1000);
		assertThat(this.a.indexes()).as("the index after an election").containsExactly(2L);
		this.a.checksums.tick(3, 1000);
		this.a.checksums.tick(3, PERIOD);
		assertThat(this.a.indexes()).containsExactly(2L);
		this.a.checksums.tick(3, 1);
		this.a.indexes();
		this.a.checksums.tick(3, 10 * PERIOD);
		assertThat(this.a.indexes()).containsExactly(2L, 3L);
	}

	@Test
	void noChecksumIsComputedForALogIndexThatTheStateHasAlreadyPassed() {
		this.a.apply(1, "v");
		this.a.checksums.tick(1, 1000);
		this.a.apply(2, "v");
		this.a.checksums.tick(1, 1000);
		assertThat(this.a.indexes()).isEmpty();
	}

	@Test
	void singleServerComputesNoChecksums() {
		this.voters.subList(1, 3).clear();
		this.a.reach("v");
		assertThat(this.a.indexes()).isEmpty();
	}

	@Test
	void matchingChecksumsAreReportedOnlyOnce() {
		List.of(this.a, this.b).forEach((server) -> server.reach("v"));
		assertThat(this.a.compare()).isNull();
		assertThat(this.a.check.isPending()).isTrue();
		assertThat(this.a.compare(this.b.report())).isNull();
		assertThat(this.a.compare(this.b.report())).isNull();
		assertThat(this.a.check.isPending()).isFalse();
		assertThat(this.a.outcomes).containsExactly(true);
	}

	@Test
	void onlyTheServerThatDiffersFromTheMajorityStops() {
		diverge();
		assertThat(this.b.compare(this.a.report(), this.c.report())).isNull();
		assertThat(this.a.compare(this.b.report(), this.c.report()))
			.isEqualTo("the server's state differs from the state of the majority [b:1, c:1] at log index 2");
		assertThat(this.a.outcomes).containsExactly(false);
		assertThat(this.b.outcomes).containsExactly(false);
	}

	@Test
	void checksumOfALaggingServerIsComparedAtTheLogIndexItHasReached() {
		diverge();
		List.of(this.b, this.c).forEach((server) -> server.apply(2 * PERIOD, "later"));
		assertThat(this.a.compare(this.b.report(), this.c.report())).contains("at log index 2");
	}

	@Test
	void mismatchIsReportedOnceWithoutStoppingTheServerWhenNoMajorityAgrees() {
		this.a.reach("one");
		this.b.reach("two");
		this.c.reach("three");
		assertThat(this.a.compare(this.b.report())).isNull();
		assertThat(this.a.compare(this.b.report(), this.c.report())).isNull();
		assertThat(this.a.outcomes).containsExactly(false);
	}

	@Test
	void stateIsDisputedFromAMismatchUntilAMajorityConfirmsIt() {
		diverge();
		assertThat(this.b.check.isDisputed()).isFalse();
		this.b.compare(this.a.report());
		assertThat(this.b.check.isDisputed()).isTrue();
		this.b.compare();
		assertThat(this.b.check.isDisputed()).isTrue();
		this.b.compare(this.c.report());
		assertThat(this.b.check.isDisputed()).isFalse();
	}

	@Test
	void serverKeepsRunningWhenOnlyTwoOfFiveVotersReportADifferentChecksum() {
		List.of("d", "e").forEach(Server::new);
		diverge();
		assertThat(this.a.compare(this.b.report(), this.c.report())).isNull();
	}

	@Test
	void checksumsReportedWithADifferentDataSetServerIdOrFormatLevelAreIgnored() {
		diverge();
		Stream.<UnaryOperator<ServerReport.Builder>>of((report) -> report.setDataSet(2), (report) -> report.setId(2),
				(report) -> report.setFormatLevel(2))
			.map((change) -> change.apply(this.c.report().toBuilder()).build())
			.forEach((other) -> assertThat(this.a.compare(this.b.report(), other)).isNull());
	}

	@Test
	void loadingTheLeadersSnapshotClearsAChecksumMismatch() {
		diverge();
		this.a.checksums.loaded(this.b.state, this.b.index);
		assertThat(this.a.compare(this.b.report(), this.c.report())).isNull();
	}

	private void diverge() {
		this.a.reach("wrong");
		this.b.reach("right");
		this.c.reach("right");
	}

	private final class Server implements ServerObserver {

		private final ServerAddress address;

		private final Queue<Runnable> background = new ArrayDeque<>();

		private final List<Boolean> outcomes = new ArrayList<>();

		private final StateChecksums checksums;

		private final CorruptionCheck check;

		private ClusterState state = ClusterState.empty("test", DefaultLimits.limits());

		private long index;

		Server(String host) {
			this.address = new ServerAddress(host, 1);
			CorruptionCheckTests.this.voters.add(PeerIds.of(this.address, 1));
			Instrumentation instrumentation = new Instrumentation();
			instrumentation.setObserver(this);
			this.checksums = new StateChecksums(() -> CorruptionCheckTests.this.voters.size() > 1,
					this.background::add);
			this.check = new CorruptionCheck(() -> CorruptionCheckTests.this.voters, this.checksums, instrumentation);
		}

		@Override
		public void stateCompared(boolean equal) {
			this.outcomes.add(equal);
		}

		void apply(long millis, String value) {
			CommandBatch batch = CommandBatch.newBuilder()
				.setTimeMillis(millis)
				.addCommands(TestClient.put("key/" + ++this.index, value))
				.build();
			this.state = ClusterStateMachine.apply(this.state, batch).state();
			this.checksums.applied(this.state, this.index);
		}

		/**
		 * Applies two log entries, so that the server computes a checksum at log index 2.
		 */
		void reach(String value) {
			apply(1, value);
			apply(PERIOD, "v");
			report();
		}

		ServerReport report() {
			while (!this.background.isEmpty()) {
				this.background.remove().run();
			}
			return ServerReport.newBuilder()
				.setAddress(this.address.toString())
				.setId(1)
				.setDataSet(1)
				.addAllChecksums(this.checksums.recent())
				.build();
		}

		List<Long> indexes() {
			return report().getChecksumsList().stream().map(StateChecksum::getIndex).toList();
		}

		String compare(ServerReport... others) {
			return this.check.compare(report(), Stream.concat(Stream.of(report()), Stream.of(others)).toList());
		}

	}

}
