package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.Test;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.lock.LockRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.sqllog.InMemoryDatabase;
import io.submarine.cluster.internal.state.ClusterStateMachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests how an instance starts, loads its state again, and gives up. */
class LogLifecycleTests extends LogTestSupport {

	@Test
	void instanceThatLosesTheRaceForTheCreationJoinsTheOtherCluster() {
		LogInstance loser = create("a");
		loser.store.beforeCreation(() -> await(start("b").put("k")));
		assertThat(loser.start().has("k")).isTrue();
		assertThat(this.database.seals()).hasSize(1);
	}

	@Test
	void startupWaitsForTheDatabase() {
		this.database.setDown(true);
		this.time.newLoop("repair").schedule(() -> this.database.setDown(false), Duration.ofSeconds(8));
		assertThat(start("a").server.view().status()).isEqualTo(ClusterStatus.AVAILABLE);
	}

	@Test
	void startupFailsWithoutAnIntactSnapshot() {
		start("a");
		this.database.corruptSnapshot(this.database.seals().get(0).row());
		LogInstance second = create("b");
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(second::start)
			.withMessageContaining("has a snapshot at row 1 that");
		assertThat(second.server.isRunning()).isFalse();
	}

	@Test
	void instanceThatHasMissedACompactionReloadsWithoutReportingALoss() {
		LogInstance first = start("a");
		LogInstance second = start("b");
		advance(1);
		second.scheduler.pause(Duration.ofSeconds(76));
		await(first.put("k"));
		await(first.server.takeSnapshot());
		passRetention();
		advance(2);
		assertThat(await(second.read("k"))).isTrue();
		assertThat(second.server.restarts()).isOne();
		assertThat(second.server.dataLossReports()).isZero();
	}

	@Test
	void restoreIsReportedAsALossAlthoughAnotherRowHasTakenTheIndexOfTheAnchor() {
		LogInstance first = start("a");
		LockRequest lock = acquire(first);
		InMemoryDatabase.Tables backup = this.database.backup();
		await(first.put("lost"));
		first.scheduler.pause(Duration.ofSeconds(1));
		this.database.restore(backup);
		LogInstance second = start("b");
		for (int i = 0; i < 5; i++) {
			await(second.put("k" + i));
		}
		advance(3);
		assertThat(first.server.dataLossReports()).isOne();
		assertThat(LogInstance.isHeld(lock)).isFalse();
		assertThat(await(first.read("lost"))).isFalse();
		assertThat(await(first.read("k0"))).isTrue();
	}

	@Test
	void runningInstanceWaitsForDroppedRowsInsteadOfCreatingACluster() {
		LogInstance first = start("a");
		await(first.put("k"));
		this.database.dropRows();
		advance(5);
		assertThat(this.database.firstIndex()).isZero();
		assertThat(first.server.databaseView().problem()).contains("has no rows of this cluster");
		assertThat(first.server.takeSnapshot()).isCompletedExceptionally();
		assertThat(first.server.failure()).isNull();
		start("b");
		assertThat(await(first.read("k"))).isFalse();
		assertThat(first.server.dataLossReports()).isOne();
	}

	@Test
	void instanceStopsAtACorruptRow() {
		LogInstance first = start("a");
		LogInstance second = start("b");
		second.scheduler.pause(Duration.ofSeconds(1));
		await(first.put("k"));
		this.database.corruptRow(this.database.lastRow().id().index());
		advance(2);
		assertThat(second.server.failure()).contains("of the table submarine_log is corrupt");
	}

	@Test
	void instanceThatIsTooOldForTheSnapshotStopsInsteadOfReloadingForever() {
		LogInstance old = start("a");
		old.scheduler.pause(Duration.ofSeconds(150));
		LogInstance upgraded = start("b", (options) -> options.formatLevel = FormatLevel.NEWEST + 1);
		await(70, () -> state(upgraded).formatLevel() > FormatLevel.NEWEST);
		await(upgraded.server.takeSnapshot());
		passRetention();
		advance(20);
		assertThat(old.server.failure()).contains("Upgrade this instance");
		long chunks = old.store.chunksRead();
		advance(5);
		assertThat(old.store.chunksRead()).isEqualTo(chunks);
	}

	@Test
	void clientWhoseHeapCannotHoldTheDataStopsAndCannotStartAgain() {
		LogInstance server = start("a");
		LogInstance client = smallClient("b").start();
		for (int i = 0; i < 6; i++) {
			await(server.entries.put("k" + i, new byte[100_000]));
		}
		advance(1);
		assertThat(client.server.failure()).contains("more than half of this client's heap of 1 MB");
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(smallClient("c")::start)
			.withMessageContaining("increase the heap size");
	}

	private LogInstance smallClient(String host) {
		return create(host, (options) -> {
			options.client = true;
			options.heapBytes = 1 << 20;
		});
	}

	@Test
	void instanceWithADifferingStateIsRepairedByAReload() {
		LogInstance first = start("a");
		LogInstance second = start("b");
		damageState(second);
		advance(30);
		assertThat(second.has("damage")).isFalse();
		assertThat(second.server.restarts()).isOne();
		assertThat(first.server.failure()).isNull();
		assertThat(second.server.failure()).isNull();
		assertThat(second.server.dataLossReports()).isZero();
	}

	@Test
	void oneOfTwoInstancesStopsIfTheyStillDifferAfterAReload() {
		List<LogInstance> both = List.of(start("a"), start("b"));
		for (int i = 0; i < 50; i++) {
			if (runtime(both.get(1)) != null && !both.get(1).has("damage")) {
				damageState(both.get(1));
			}
			advance(1);
		}
		assertThat(both).filteredOn((instance) -> instance.server.failure() != null)
			.singleElement()
			.satisfies((stopped) -> assertThat(stopped.server.failure())
				.contains("although both have loaded their state again"));
	}

	private static void damageState(LogInstance instance) {
		long index = runtime(instance).replica.appliedIndex();
		Command put = Command.newBuilder().setPut(Put.newBuilder().setKey("damage")).build();
		runtime(instance).replica.publish(ClusterStateMachine
			.applyRow(state(instance), index, state(instance).timeMillis(), List.of(), List.of(put))
			.state(), index);
	}

}
