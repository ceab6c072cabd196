package io.submarine.cluster.internal.state;

import java.util.List;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Incident;
import io.submarine.cluster.internal.protocol.LeaseExpire;
import io.submarine.cluster.internal.protocol.LeaseRevoke;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Reply;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class IncidentsTests {

	private static final String MEMBER = MemberKeys.SERVERS + "a:1";

	private ClusterState state = ClusterState.empty("flock", DefaultLimits.limits());

	@Test
	void memberWhoseLeaseExpiresIsRecordedWithTheSystemTime() {
		expire(register(MEMBER, "first"));
		assertThat(this.state.incidents()).containsExactly(Incident.newBuilder()
			.setKind(Incident.Kind.MEMBER_LOST)
			.setWallMillis(1_200)
			.setMemberKey(MEMBER)
			.setMemberRecord(ByteString.copyFromUtf8("first"))
			.build());
	}

	@Test
	void memberThatAnotherProcessReplacesIsRecordedOnce() {
		long crashed = register(MEMBER, "first");
		register(MEMBER, "second");
		expire(crashed);
		assertThat(records()).containsExactly("first");
	}

	@Test
	void gracefulShutdownRepeatedRegistrationAndOtherEntriesAreNotRecorded() {
		register(MEMBER, "first");
		long lease = register(MEMBER, "first");
		apply(Command.newBuilder().setLeaseRevoke(LeaseRevoke.newBuilder().setLeaseId(lease)));
		expire(register("ephemeral", "value"));
		assertThat(this.state.entryCount()).isZero();
		assertThat(this.state.incidents()).isEmpty();
	}

	@Test
	void numberAndSizeOfTheIncidentsAreLimited() {
		for (int i = 0; i < Incidents.MAX_COUNT; i++) {
			expire(register(MEMBER, "process " + i));
		}
		expire(register(MEMBER, "x".repeat(2_000)));
		assertThat(records()).hasSize(Incidents.MAX_COUNT).startsWith("process 1").endsWith("");
	}

	@Test
	void incidentsSurviveABackupAndARestore() {
		expire(register(MEMBER, "first"));
		ClusterState next = Snapshots.reloaded(this.state.forBackup().withoutFeed()).restored(2, 5_000);
		assertThat(next.incidents()).extracting(Incident::getWallMillis).containsExactly(1_200L);
	}

	private List<String> records() {
		return this.state.incidents().stream().map((incident) -> incident.getMemberRecord().toStringUtf8()).toList();
	}

	private long register(String key, String record) {
		long lease = apply(Commands.grant().toBuilder()).getLease().getId();
		apply(Command.newBuilder()
			.setPut(Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(record)).setLeaseId(lease)));
		return lease;
	}

	private void expire(long lease) {
		apply(Command.newBuilder().setLeaseExpire(LeaseExpire.newBuilder().addLeaseIds(lease)));
	}

	private Reply apply(Command.Builder command) {
		ClusterStateMachine.Applied applied = ClusterStateMachine.apply(this.state,
				CommandBatch.newBuilder()
					.setTimeMillis(1_000)
					.setWallOffsetMillis(200)
					.addCommands(command.setReservedKeys(true).setOwner(1))
					.build());
		this.state = applied.state();
		assertThat(applied.replies().get(0).hasFailure()).as("%s", applied.replies()).isFalse();
		return applied.replies().get(0);
	}

}
