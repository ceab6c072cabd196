package io.submarine.cluster.internal.client;

import java.util.List;

import io.submarine.cluster.internal.protocol.StatusReply;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DataSetChoiceTests {

	private final DataSetChoice choice = new DataSetChoice("flock", 3);

	private long now;

	private boolean allAsked;

	private boolean serves = true;

	private long answer(String server, long dataSet, Long... replaces) {
		this.choice.answered(
				StatusReply.newBuilder().setSelf(server).setDataSet(dataSet).addAllReplaces(List.of(replaces)).build(),
				this.serves, server.equals("local"), (moment) -> this.allAsked, this.now);
		return this.choice.chosen();
	}

	@Test
	void clientInitiallySelectsTheDataSetThatAMajorityOfServersReports() {
		assertThat(answer("a", 7)).isZero();
		assertThat(answer("a", 7)).isZero();
		assertThat(answer("b", 8)).isZero();
		assertThat(answer("c", 8)).isEqualTo(8);
		assertThat(this.choice.allows(7)).isFalse();
	}

	@Test
	void supersededDataSetIsNotSelectedEvenIfAMajorityReportsIt() {
		answer("a", 8, 7L);
		answer("b", 7);
		assertThat(answer("c", 7)).isZero();
		this.allAsked = true;
		assertThat(answer("a", 8, 7L)).isEqualTo(8);
	}

	@Test
	void selectedDataSetIsKeptWhileAServerThatStoresItResponds() {
		this.allAsked = true;
		answer("a", 7);
		answer("b", 8);
		this.now += DataSetChoice.WAIT_NANOS;
		answer("a", 7);
		assertThat(answer("b", 8)).isEqualTo(7);
		this.now += DataSetChoice.WAIT_NANOS - 1;
		assertThat(answer("c", 8)).isEqualTo(7);
		this.now++;
		assertThat(answer("c", 8)).isEqualTo(8);
	}

	@Test
	void clientKeepsItsDataSetAfterALongPauseUntilAllServersWereQueried() {
		answer("local", 7);
		answer("b", 8);
		this.now += 10 * DataSetChoice.WAIT_NANOS;
		assertThat(answer("b", 8)).isEqualTo(7);
	}

	@Test
	void clientSwitchesPermanentlyToARecoveredDataSetAsSoonAsItIsServed() {
		answer("local", 7);
		this.serves = false;
		assertThat(answer("a", 8, 7L)).isEqualTo(7);
		assertThat(this.choice.allows(7)).isFalse();
		this.serves = true;
		assertThat(answer("a", 8, 7L)).isEqualTo(8);
		this.allAsked = true;
		answer("b", 7);
		this.now += DataSetChoice.WAIT_NANOS;
		assertThat(answer("b", 7)).isEqualTo(8);
	}

	@Test
	void serverStuckInStartupDoesNotPreventSwitchingToTheDataSetOfTheMajority() {
		this.allAsked = true;
		answer("c", 7);
		answer("a", 8);
		answer("b", 8);
		this.now += DataSetChoice.WAIT_NANOS;
		this.serves = false;
		answer("c", 7);
		this.serves = true;
		assertThat(answer("a", 8)).isEqualTo(8);
	}

}
