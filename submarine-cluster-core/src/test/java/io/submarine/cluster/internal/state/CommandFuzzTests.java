package io.submarine.cluster.internal.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import com.google.protobuf.InvalidProtocolBufferException;
import io.submarine.cluster.fuzz.Fuzz;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the state machine with randomly mutated commands that the library's client would
 * never send.
 */
class CommandFuzzTests {

	private final List<byte[]> samples = new ArrayList<>();

	/**
	 * A state that was populated by random commands, so that the mutated commands have
	 * data to act on.
	 */
	private final ClusterState state = populated();

	private final ClusterState restarted = Snapshots.reloaded(this.state);

	private ClusterState populated() {
		RandomCommands commands = new RandomCommands(new Random(1));
		ClusterState populated = ClusterState.empty("test", DefaultLimits.limits());
		for (int i = 0; i < 300; i++) {
			CommandBatch batch = CommandBatch.newBuilder().setTimeMillis(i).addCommands(commands.next()).build();
			this.samples.add(batch.toByteArray());
			Applied applied = ClusterStateMachine.apply(populated, batch);
			applied.replies().forEach(commands::answered);
			populated = applied.state();
		}
		return populated;
	}

	@Test
	void fuzzedCommandsProduceTheSameRepliesAndStateOnEveryServer() {
		Fuzz.run(this.samples, (input) -> {
			CommandBatch batch;
			try {
				batch = CommandBatch.parseFrom(input);
			}
			catch (InvalidProtocolBufferException ex) {
				return;
			}
			Applied applied = ClusterStateMachine.apply(this.state, batch);
			Applied elsewhere = ClusterStateMachine.apply(this.restarted, CommandBatch.parseFrom(batch.toByteArray()));
			assertThat(applied.faults()).isEmpty();
			assertThat(elsewhere.replies()).isEqualTo(applied.replies());
			if (applied.state().formatLevel() > FormatLevel.NEWEST) {
				// A server of this release stops when it reaches an unsupported format
				// level.
				return;
			}
			byte[] after = Snapshots.of(applied.state());
			assertThat(Snapshots.of(elsewhere.state())).isEqualTo(after);
			assertThat(Snapshots.of(Snapshots.reloaded(applied.state()))).isEqualTo(after);
		});
	}

	@Test
	void rejectedFuzzedCommandsLeaveTheStateUnchanged() {
		byte[] before = Snapshots.of(this.state);
		Fuzz.run(this.samples, (input) -> {
			CommandBatch batch;
			try {
				batch = CommandBatch.parseFrom(input);
			}
			catch (InvalidProtocolBufferException ex) {
				return;
			}
			for (Command command : batch.getCommandsList()) {
				// Clear the session, because a session caches even a rejection, which
				// would change the state.
				Applied applied = ClusterStateMachine.apply(this.state,
						CommandBatch.newBuilder().addCommands(command.toBuilder().clearSession()).build());
				if (applied.replies().get(0).hasFailure()) {
					assertThat(Snapshots.of(applied.state())).isEqualTo(before);
				}
			}
		});
	}

}
