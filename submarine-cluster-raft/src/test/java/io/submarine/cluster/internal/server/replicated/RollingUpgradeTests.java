package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;

import com.google.protobuf.UnknownFieldSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests clusters with mixed releases. {@code ServerReportsTests} verifies that the format
 * level is not raised while a server's report is missing.
 */
@Tag("server")
class RollingUpgradeTests {

	private static final int NEXT = FormatLevel.NEWEST + 1;

	@TempDir
	private Path root;

	@AutoClose
	private final TestCluster servers = new TestCluster();

	@Test
	void formatLevelRisesOnceAllVotersAreUpgradedAndOlderReleasesThenCannotBecomeVoters() {
		this.servers.bootstrap("abc");
		this.servers.customizer = (settings) -> settings.formatLevel(NEXT);
		this.servers.roll("ab", "abc");
		this.servers.awaitWaiting('a', "the new release also runs on <c>.");
		this.servers.put("while mixed");
		assertThat(level('a')).isEqualTo(FormatLevel.NEWEST);

		this.servers.roll("c", "abc");
		TestCluster.eventually().until(() -> level('a') == NEXT && level('b') == NEXT && level('c') == NEXT);
		assertThat(this.servers.has('c', "while mixed")).isTrue();

		this.servers.wipe("c");
		this.servers.customizer = (settings) -> settings.formatLevel(FormatLevel.NEWEST);
		this.servers.start("c", "abc");
		this.servers.awaitWaiting('a', "<c> needs a newer release", "format level " + NEXT);
	}

	private int level(char server) {
		return this.servers.state(server).formatLevel();
	}

	/**
	 * Followers on a newer release would apply the unknown field while this leader
	 * ignores it, so their states would diverge.
	 */
	@Test
	void leaderAcceptsANewerClientsCommandsUntilOneContainsAnUnknownField() {
		try (TestCluster cluster = new TestCluster(this.root, 1).start()) {
			TestClient client = TestClient.of(cluster.leader());
			CallRequest.Builder request = CallRequest.newBuilder()
				.setFormatLevel(FormatLevel.NEWEST + 1)
				.setFlow(1)
				.setCommand(TestClient.put("k", "known"));
			assertThat(client.call(request).getCommand().hasPut()).isTrue();
			request.setCommand(TestClient.put("k", "unknown"))
				.getCommandBuilder()
				.getPutBuilder()
				.setUnknownFields(UnknownFieldSet.newBuilder().mergeVarintField(99, 1).build());
			Refusal refusal = client.call(request).getRefusal();
			assertThat(refusal.getCode()).isEqualTo(Refusal.Code.INVALID);
			assertThat(refusal.getMessage()).contains("'Put' uses a feature", "upgrade all servers");
			// If the rejection were lost, a retry could succeed after the upgrade.
			assertThat(client.call(request.setCommand(TestClient.put("k", "later"))).getRefusal().getMessage())
				.contains("to preserve ordering");
			assertThat(client.read("k")).isEqualTo("known");
		}
	}

	@Test
	void snapshotFromANewerReleaseFailsStartupWithAdviceToKeepTheDataDirectory() {
		try (TestCluster cluster = new TestCluster(this.root, 1)) {
			CommandBatch upgrade = CommandBatch.newBuilder()
				.addCommands(Command.newBuilder()
					.setConfigure(Configure.newBuilder().setFormatLevel(FormatLevel.NEWEST + 1)))
				.build();
			RaftEnvironment.prepare();
			try (DataDirectory directory = DataDirectory
				.open(this.root.resolve("server-" + cluster.first().address().port()), 0)) {
				directory.replace(IdentityFile.create(TestCluster.NAME, cluster.first().address()).bootstrapping(),
						ClusterStateMachine.apply(ClusterState.empty(TestCluster.NAME, DefaultLimits.limits()), upgrade)
							.state());
			}
			assertThatThrownBy(cluster.first()::start).isInstanceOfSatisfying(ServerStartException.class,
					(ex) -> assertThat(ex.action()).startsWith("Keep the data directory"));
		}
	}

}
