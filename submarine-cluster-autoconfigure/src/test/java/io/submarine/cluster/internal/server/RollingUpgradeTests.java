package io.submarine.cluster.internal.server;

import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.UnknownFieldSet;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * {@code ServerReportsTests} shows that a server without a report keeps the format as it
 * is.
 */
class RollingUpgradeTests {

	@TempDir
	private Path root;

	/** An entry of a few bytes counts for 64 more before format level 2, then for 192. */
	private static boolean isUpgraded(JRaftClusterServer server) {
		return server.stats().store().bytes() > 150;
	}

	@Test
	void newerFormatIsUsedWhenEveryServerHasReportedIt() {
		try (TestCluster cluster = new TestCluster(this.root, 3).start()) {
			cluster.put("k", "v");
			Awaitility.await()
				.atMost(Duration.ofSeconds(30))
				.until(() -> cluster.servers().stream().allMatch(RollingUpgradeTests::isUpgraded));
		}
	}

	/** Newer followers would apply the field, and this leader would not. */
	@Test
	void leaderRefusesOnlyThoseCommandsOfANewerClientThatItDoesNotKnow() {
		try (TestCluster cluster = new TestCluster(this.root, 1).start()) {
			TestClient client = TestClient.of(cluster.leader());
			CallRequest.Builder request = CallRequest.newBuilder()
				.setFormatLevel(FormatLevel.NEWEST + 1)
				.setCommand(TestClient.put("k", "known"));
			assertThat(client.call(request).getCommand().hasPut()).isTrue();
			request.setCommand(TestClient.put("k", "unknown"))
				.getCommandBuilder()
				.getPutBuilder()
				.setUnknownFields(UnknownFieldSet.newBuilder().mergeVarintField(99, 1).build());
			Refusal refusal = client.call(request).getRefusal();
			assertThat(refusal.getCode()).isEqualTo(Refusal.Code.INVALID);
			assertThat(refusal.getMessage()).contains("'Put' uses a feature", "upgrade all servers");
			assertThat(client.read("k")).isEqualTo("known");
		}
	}

	@Test
	void snapshotOfANewerReleaseIsNotTakenForDamage() {
		try (TestCluster cluster = new TestCluster(this.root, 1)) {
			CommandBatch upgrade = CommandBatch.newBuilder()
				.addCommands(Command.newBuilder()
					.setConfigure(Configure.newBuilder().setFormatLevel(FormatLevel.NEWEST + 1)))
				.build();
			RaftEnvironment.prepare();
			try (DataDirectory directory = DataDirectory
				.open(this.root.resolve("server-" + cluster.first().address().port()), 0)) {
				directory.replace(IdentityFile.create(TestCluster.NAME, cluster.first().address()).founding(),
						ClusterStateMachine.apply(ClusterState.empty(TestCluster.NAME, DefaultLimits.limits()), upgrade)
							.state());
			}
			assertThatThrownBy(cluster.first()::start).isInstanceOfSatisfying(ServerStartException.class,
					(ex) -> assertThat(ex.action()).startsWith("Keep the data"));
		}
	}

}
