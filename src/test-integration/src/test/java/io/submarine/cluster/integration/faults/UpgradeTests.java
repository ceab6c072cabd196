package io.submarine.cluster.integration.faults;

import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.ReleasedJar;
import io.submarine.cluster.integration.processes.SampleBuilds;
import io.submarine.cluster.integration.processes.SampleBuilds.Instance;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Upgrades a cluster with a server list from an earlier release to this build. The two
 * reject each other's connections, so all instances have to stop.
 *
 * @see DatabaseUpgradeTests
 */
@EnabledIfSystemProperty(named = ReleasedJar.PROPERTY, matches = ".+", disabledReason = ReleasedJar.MISSING)
class UpgradeTests {

	private static final String UPGRADED = "have been upgraded, so the cluster now uses format level 3";

	private static final String INSTRUCTION = "stop all instances of the earlier release";

	private static final String AWAIT_QUORUM = "--submarine.cluster.await-quorum=1m";

	private static final String CLIENT = "--submarine.cluster.role=client";

	@RegisterExtension
	final SampleBuilds builds = new SampleBuilds();

	@ParameterizedTest
	@MethodSource(ReleasedJar.ALL)
	void upgradeAfterAStopKeepsTheDataAndTheEarlierReleaseThenRefusesIt(ReleasedJar release) throws Exception {
		Instance old = this.builds.start(release, with(SampleBuilds.serverList(), AWAIT_QUORUM));
		old.call("fill");
		List<String> data = old.call("data");
		List<String> logins = old.call("logins");
		old.stop();

		Instance upgraded = old.upgrade();
		assertThat(upgraded.call("data")).isEqualTo(data);
		assertThat(upgraded.call("logins")).isEqualTo(logins).hasSize(1);
		assertThat(upgraded.call("count")).containsExactly("42");
		assertThat(upgraded.log()).contains(UPGRADED);
		upgraded.stop();

		upgraded.rollBack(release).awaitLogged("format level 3");
	}

	@Test
	void mixedReleasesRejectEachOtherWithTheInstructionAndDamageNothing() throws Exception {
		ReleasedJar release = ReleasedJar.newest();
		List<String> servers = Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(3).toList();
		List<String> list = List.of("--submarine.server.addr=" + String.join(",", servers),
				ClusterProcesses.NO_AUTHENTICATION, AWAIT_QUORUM);
		Instance first = this.builds.start(release, with(list, "--submarine.cluster.self=" + servers.get(0)));
		Instance second = this.builds.start(release, with(list, "--submarine.cluster.self=" + servers.get(1)));
		Instance third = this.builds.start(release, with(list, "--submarine.cluster.self=" + servers.get(2)));
		first.call("fill");
		assertThat(this.builds.start(with(list, CLIENT)).awaitFailure()).contains("runs an earlier release",
				INSTRUCTION);

		// A rolling update fails at its first server, which can still be rolled back.
		third.stop();
		third = third.upgrade();
		third.awaitLogged("runs an earlier release", INSTRUCTION);
		assertThat(first.call("count")).containsExactly("42");
		third = third.rollBack(release);
		assertThat(third.call("count")).containsExactly("43");
		List<String> data = third.call("data");

		// A majority upgrades the cluster, although a server is still there.
		third.pause();
		first.kill();
		second = second.upgrade();
		first = first.upgrade();
		assertThat(first.call("data")).isEqualTo(data);
		assertThat(second.call("count")).containsExactly("44");
		assertThat(first.log() + second.log()).contains(UPGRADED);
		third.resume();
		first.awaitLogged("runs an earlier release", INSTRUCTION);

		third = third.upgrade();
		assertThat(third.call("count")).containsExactly("45");

		// A forgotten client cannot read the reason, so the servers log it.
		assertThat(third.log()).doesNotContain(INSTRUCTION);
		Instance forgotten = this.builds.start(release, with(list, CLIENT));
		third.awaitLogged("runs an earlier release", INSTRUCTION);
		forgotten.awaitLogged("Application startup is waiting for cluster");
	}

	private static List<String> with(List<String> properties, String further) {
		return Stream.concat(properties.stream(), Stream.of(further)).toList();
	}

}
