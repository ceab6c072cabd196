package io.submarine.cluster.internal.server.sql;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.FormatLevel;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests who the housekeeper is, and which limits and format level it chooses. */
class HousekeeperTests extends LogTestSupport {

	private static final int NEXT_LEVEL = FormatLevel.NEWEST + 1;

	@Test
	void statusChecksDoNotParseTheAddressesAgain() {
		Instances instances = runtime(start("parsed")).instances;
		assertThat(instances.servers().get(0)).isSameAs(instances.servers().get(0));
	}

	@Test
	void oldestServerIsTheHousekeeperUntilItFallsSilent() {
		LogInstance client = start("c", (options) -> options.client = true);
		LogInstance first = start("b");
		LogInstance second = start("a");
		advance(1);
		assertThat(List.of(client, first, second)).extracting((instance) -> instance.server.view().role())
			.containsExactly(RaftRole.CLIENT, RaftRole.LEADER, RaftRole.FOLLOWER);
		assertThat(first.server.reachableServers()).containsExactly(second.server.address(), first.server.address());
		assertThat(second.server.voters().servers()).hasSize(2);
		List<ServerAddress> leaders = new ArrayList<>();
		client.server.addListener((before, after) -> leaders.add(after.leader()));
		first.crash();
		advance(5);
		assertThat(leaders).containsExactly(second.server.address());
	}

	@Test
	void noServerIsReachableDuringAnOutage() {
		LogInstance first = start("a");
		start("b");
		advance(1);
		assertThat(runtime(first).stats().reachableServers()).isEqualTo(2);
		this.database.setDown(true);
		advance(30);
		assertThat(runtime(first).stats().reachableServers()).isZero();
	}

	@Test
	void drainedServerHandsOverAtOnce() {
		LogInstance first = start("a");
		LogInstance second = start("b");
		first.server.avoidLeadership(true);
		await(1, () -> second.server.view().role() == RaftRole.LEADER);
		assertThat(first.server.avoidsLeadership()).isTrue();
	}

	@Test
	void serverThatLeavesHandsOverAtOnce() {
		LogInstance first = start("a");
		LogInstance second = start("b");
		var _ = runtime(first).leave();
		await(1, () -> second.server.view().role() == RaftRole.LEADER);
		assertThat(second.server.view().servers()).containsExactly(second.server.address());
	}

	@Test
	void youngerOfTwoRunningInstancesWithTheSameIdChangesIt() {
		LogInstance first = start("a");
		LogInstance second = start("a");
		assertThat(first.server.address().port()).isEqualTo(8080);
		assertThat(second.server.address().port()).isNotEqualTo(8080);
		await(second.put("k"));
		assertThat(second.server.view().servers()).hasSize(2);
	}

	@Test
	void instanceKeepsItsIdAfterACrash() {
		start("a").crash();
		assertThat(start("a").server.address().port()).isEqualTo(8080);
	}

	@Test
	void limitFallsOnlyWhenAllServersWantALowerOne() {
		LogInstance first = start("a", (options) -> limitLeases(options, 3_000));
		start("c", (options) -> {
			limitLeases(options, 4_000);
			options.client = true;
		});
		LogInstance second = start("b", (options) -> limitLeases(options, 2_000));
		start("d", (options) -> limitLeases(options, 1_000));
		advance(10);
		assertThat(state(second).limits().getMaxLeases()).isEqualTo(3_000);
		var _ = runtime(first).leave();
		await(1, () -> state(second).limits().getMaxLeases() == 2_000);
	}

	@Test
	void limitRisesOnlyWhenAllServersWantAHigherOne() {
		LogInstance first = start("a", (options) -> limitLeases(options, 1_000));
		LogInstance second = start("b", (options) -> limitLeases(options, 3_000));
		start("c", (options) -> {
			limitLeases(options, 2_000);
			options.ready = false;
		});
		advance(10);
		assertThat(state(second).limits().getMaxLeases()).isEqualTo(1_000);
		var _ = runtime(first).leave();
		await(1, () -> state(second).limits().getMaxLeases() == 2_000);
	}

	@Test
	void silentServerKeepsTheLimitsForAMinute() {
		LogInstance first = start("a", (options) -> limitLeases(options, 3_000));
		LogInstance second = start("b", (options) -> limitLeases(options, 2_000));
		first.crash();
		advance(55);
		assertThat(state(second).limits().getMaxLeases()).isEqualTo(3_000);
		await(10, () -> state(second).limits().getMaxLeases() == 2_000);
	}

	private static void limitLeases(LogInstance.Options options, int leases) {
		options.limits = options.limits.toBuilder().setMaxLeases(leases).build();
	}

	@Test
	void formatLevelRisesAMinuteAfterTheLastOlderInstanceHasFallenSilent() {
		LogInstance old = start("a", (options) -> options.client = true);
		LogInstance upgraded = start("b", (options) -> options.formatLevel = NEXT_LEVEL);
		advance(5);
		old.store.setDisconnected(true);
		advance(55);
		assertThat(state(upgraded).formatLevel()).isEqualTo(FormatLevel.NEWEST);
		await(10, () -> state(upgraded).formatLevel() == NEXT_LEVEL);
		old.store.setDisconnected(false);
		advance(1);
		assertThat(old.server.failure()).contains("now uses format level " + NEXT_LEVEL);
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> start("c"))
			.withMessageContaining("requires a newer release");
	}

	@Test
	void formatLevelDoesNotRiseWhileAnInstanceIsStarting() {
		LogInstance old = start("a");
		LogInstance upgraded = start("b", (options) -> {
			options.formatLevel = NEXT_LEVEL;
			options.ready = false;
		});
		var _ = runtime(old).leave();
		advance(5);
		assertThat(state(upgraded).formatLevel()).isEqualTo(FormatLevel.NEWEST);
		upgraded.server.applicationReady();
		await(3, () -> state(upgraded).formatLevel() == NEXT_LEVEL);
	}

	@Test
	void outageOfTheDatabaseDoesNotCountAsTheSilenceOfAnOlderInstance() {
		LogInstance old = start("a");
		LogInstance upgraded = start("b", (options) -> options.formatLevel = NEXT_LEVEL);
		advance(2);
		old.store.setDisconnected(true);
		this.database.setDown(true);
		advance(70);
		this.database.setDown(false);
		advance(10);
		assertThat(state(upgraded).formatLevel()).isEqualTo(FormatLevel.NEWEST);
	}

	@Test
	void instanceThatStartsFromTheLastRowBeforeAnOutageWaitsForTheOthers() {
		LogInstance old = start("a");
		await(old.server.takeSnapshot());
		old.store.setDisconnected(true);
		advance(10);
		LogInstance upgraded = start("b", (options) -> options.formatLevel = NEXT_LEVEL);
		advance(20);
		assertThat(state(upgraded).formatLevel()).isEqualTo(FormatLevel.NEWEST);
	}

}
