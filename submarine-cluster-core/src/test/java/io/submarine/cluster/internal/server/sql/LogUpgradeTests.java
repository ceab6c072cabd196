package io.submarine.cluster.internal.server.sql;

import java.time.Duration;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.InstanceReport;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.RowContent;
import io.submarine.cluster.internal.server.ClusterLimits;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests for {@link Upgrade}, with rows as an earlier release appends them. */
class LogUpgradeTests extends LogTestSupport {

	private static final int EARLIER_LEVEL = FormatLevel.REQUIRED - 1;

	private static final long EARLIER_WRITER = 7;

	private final LogStore earlier = this.database.connect();

	private RowId anchor = new RowId(1, 1);

	@BeforeEach
	void createAtTheEarlierLevel() {
		Configure.Builder configure = Configure.newBuilder()
			.setHistory(1)
			.setFormatLevel(EARLIER_LEVEL)
			.setLimits(ClusterLimits.wanted(DefaultLimits.limits(), 0));
		ClusterState state = ClusterStateMachine
			.apply(ClusterState.empty("test", DefaultLimits.limits()),
					CommandBatch.newBuilder().addCommands(Command.newBuilder().setConfigure(configure)).build())
			.state();
		assertThat(new Snapshots(this.earlier, "test", EARLIER_LEVEL).upload(this.anchor, state)).isTrue();
		assertThat(this.earlier.create(this.anchor.tag(), EARLIER_WRITER)).isTrue();
		putAsEarlierRelease("stored");
	}

	@Test
	void firstInstanceUpgradesWithinSixSecondsAfterTheEarlierReleaseHasCrashed() {
		LogInstance first = start("a");
		assertThat(state(first).formatLevel()).isEqualTo(FormatLevel.REQUIRED);
		assertThat(first.has("stored")).isTrue();
		assertThat(start("b").has("stored")).isTrue();
		assertThat(this.time.elapsed()).isLessThan(Duration.ofSeconds(6));
	}

	@Test
	void instanceChangesNothingWhileTheEarlierReleaseIsRunning() {
		after(Duration.ofSeconds(4), () -> putAsEarlierRelease("running"));
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> start("a"))
			.withMessageContaining("Stop all instances of the earlier release");
		assertThat(this.database.lastRow().id()).isEqualTo(this.anchor);
		assertThat(this.anchor.index()).isEqualTo(3);
	}

	@Test
	void instancesThatStartTogetherDoNotMistakeEachOtherForTheEarlierRelease() {
		after(Duration.ofSeconds(1), () -> this.earlier.append(this.anchor, 99, 8, Upgrade.ROW.toByteString()));
		assertThat(state(start("a")).formatLevel()).isEqualTo(FormatLevel.REQUIRED);
		assertThat(this.time.elapsed()).isLessThan(Duration.ofSeconds(2));
	}

	@Test
	void rowOfAFrozenEarlierInstanceIsIgnoredAfterTheUpgrade() {
		LogInstance first = start("a");
		putAsEarlierRelease("late");
		assertThat(await(first.read("late"))).isFalse();
		assertThat(first.server.view().servers()).containsExactly(first.server.address());
		assertThat(start("b").has("late")).isFalse();
	}

	@Test
	void instanceWithTooLittleHeapDoesNotUpgrade() {
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> start("a", (options) -> {
			options.heapBytes = 128 << 20;
			options.limits = options.limits.toBuilder().clearMaxStoreBytes().build();
		})).withMessageContaining("is too small");
		assertThat(this.database.lastRow().id()).isEqualTo(this.anchor);
	}

	@Test
	void runningInstanceUpgradesARestoredDumpOfTheEarlierRelease() {
		var dump = this.database.backup();
		LogInstance first = start("a");
		await(first.put("lost"));
		this.database.restore(dump);
		await(10, () -> first.server.restarts() == 1);
		assertThat(state(first).formatLevel()).isEqualTo(FormatLevel.REQUIRED);
		assertThat(first.has("stored")).isTrue();
	}

	private void after(Duration delay, Runnable action) {
		this.time.newProcess().newLoop("other").schedule(action, delay);
	}

	private void putAsEarlierRelease(String key) {
		RowContent row = RowContent.newBuilder()
			.setFormatLevel(EARLIER_LEVEL)
			.setReport(InstanceReport.newBuilder().setAddress("earlier:8080").setFormatLevel(EARLIER_LEVEL))
			.addCommands(Command.newBuilder().setPut(Put.newBuilder().setKey(key)))
			.build();
		assertThat(
				this.earlier.append(this.anchor, this.anchor.tag() + 1, EARLIER_WRITER, row.toByteString()).changed())
			.isTrue();
		this.anchor = this.database.lastRow().id();
	}

}
