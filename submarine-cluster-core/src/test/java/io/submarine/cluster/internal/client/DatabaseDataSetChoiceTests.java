package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.internal.database.ClusterRow;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.database.Tables;
import io.submarine.cluster.internal.protocol.StatusReply;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DatabaseDataSetChoiceTests {

	private Tables tables;

	private int requestedPolls;

	private final DataSetChoice choice = new DatabaseDataSetChoice("shop", () -> this.tables,
			() -> this.requestedPolls++);

	private long now;

	private boolean leaderless;

	@Test
	void clientSelectsOnlyTheDataSetRecordedInTheDatabase() {
		assertThat(respond(7)).isZero();
		read(8, 6000);
		assertThat(respond(7)).isZero();
		assertThat(respond(9)).isZero();
		assertThat(respond(8)).isEqualTo(8);
	}

	@Test
	void clientSwitchesImmediatelyWhenTheDatabaseRecordsANewerDataSet() {
		read(7, 6000);
		respond(7);
		read(8, 6000);
		assertThat(this.choice.allows(7)).isFalse();
		assertThat(respond(8)).isEqualTo(8);
		assertThat(this.choice.allows(8)).isTrue();
	}

	@Test
	void olderDataSetInTheDatabaseIsIgnoredWhileTheSelectedDataSetHasALeader() {
		read(8, 6000);
		respond(8);
		read(7, 6000);
		respond(7);
		this.now += DataSetChoice.WAIT_NANOS;
		assertThat(respond(7)).isEqualTo(8);
		assertThat(this.choice.allows(8)).isTrue();
		this.leaderless = true;
		assertThat(respond(7)).isEqualTo(7);
	}

	@Test
	void lockValidityIsCappedAtTheLimitStoredInTheDatabaseForTheCurrentCluster() {
		read(7, 2000);
		respond(7);
		read(8, 20_000);
		respond(7);
		assertThat(this.choice.limitLockTrust(Duration.ofMinutes(1))).hasSeconds(2);
		respond(8);
		assertThat(this.choice.limitLockTrust(Duration.ofMinutes(1))).hasSeconds(20);
		assertThat(this.choice.limitLockTrust(Duration.ofSeconds(6))).hasSeconds(6);
	}

	@Test
	void clientKeepsItsHistoryWhenTheSurvivorOfTwoServersContinuesIt() {
		read(7, 6000);
		respond(7);
		read(8, 6000);
		assertThat(respond(8, 0)).as("the data set while the server has no state").isEqualTo(7);
		assertThat(respond(8, 7)).isEqualTo(8);
		assertThat(this.choice.history()).isEqualTo(7);
		read(9, 6000);
		respond(9);
		assertThat(this.choice.history()).isEqualTo(9);
	}

	@Test
	void clientPollsTheDatabaseEarlyOnlyIfAServerReportsANewerDataSet() {
		read(7, 6000);
		respond(6);
		respond(7);
		assertThat(this.requestedPolls).isZero();
		respond(8, 7);
		assertThat(this.requestedPolls).isOne();
	}

	private void read(long dataSet, long lockMillis) {
		this.tables = new Tables(new ClusterRow(dataSet, 1, 30_000, lockMillis, 0, LogPosition.NONE, 0, ""), List.of(),
				null);
	}

	private long respond(long dataSet) {
		return respond(dataSet, dataSet);
	}

	private long respond(long dataSet, long history) {
		StatusReply reply = StatusReply.newBuilder()
			.setDataSet(dataSet)
			.setHistory(history)
			.setMaxLockTrustMillis(30_000)
			.build();
		this.choice.answered(reply, true, true, (since) -> this.leaderless, this.now);
		return this.choice.chosen();
	}

}
