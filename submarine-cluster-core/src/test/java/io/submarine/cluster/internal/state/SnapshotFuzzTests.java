package io.submarine.cluster.internal.state;

import java.io.IOException;
import java.util.List;
import java.util.Random;

import io.submarine.cluster.fuzz.Fuzz;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a snapshot with arbitrary content is either loaded as it was written, or
 * rejected with a {@code SnapshotFormatException}.
 */
class SnapshotFuzzTests {

	private static final int NAME_AND_FRAME = "submarine-cluster snapshot 1\n".length() + 2 * Integer.BYTES;

	private final byte[] sound = Snapshots.of(populated());

	private static ClusterState populated() {
		RandomCommands commands = new RandomCommands(new Random(1));
		ClusterState state = ClusterState.empty("test", DefaultLimits.limits());
		for (int i = 0; i < 100; i++) {
			Applied applied = ClusterStateMachine.apply(state, Commands.batch(commands.next()));
			applied.replies().forEach(commands::answered);
			state = applied.state();
		}
		return state;
	}

	@Test
	void randomlyCorruptedSnapshotIsEitherRejectedOrLoadedAsWritten() {
		Fuzz.run(List.of(this.sound), (input) -> {
			try {
				assertThat(Snapshots.of(Snapshots.read(input, "test"))).isEqualTo(this.sound);
			}
			catch (SnapshotFormatException ex) {
				assertThat(ex.getMessage()).isNotEmpty();
			}
		});
	}

	/** A malicious or faulty peer could send such a snapshot. */
	@Test
	void fuzzedRecordsWithAValidChecksumAreRejectedOrYieldAConsistentState() throws IOException {
		byte[] records = new byte[this.sound.length - NAME_AND_FRAME];
		System.arraycopy(this.sound, NAME_AND_FRAME, records, 0, records.length);
		assertThat(Snapshots.file(Snapshots.framed(0, records))).isEqualTo(this.sound);
		Fuzz.run(List.of(records), (input) -> {
			ClusterState state;
			try {
				state = Snapshots.read(Snapshots.file(Snapshots.framed(0, input)), "test");
			}
			catch (SnapshotFormatException ex) {
				return;
			}
			assertThat(Snapshots.of(Snapshots.reloaded(state))).isEqualTo(Snapshots.of(state));
			RandomCommands commands = new RandomCommands(new Random(2));
			for (int i = 0; i < 10; i++) {
				assertThat(ClusterStateMachine.apply(state, Commands.batch(commands.next())).faults()).isEmpty();
			}
		});
	}

}
