package io.submarine.cluster.internal.server.voters;

import java.time.Duration;

import io.submarine.cluster.internal.protocol.ServerReport;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.internal.server.voters.ServerListCluster.address;
import static io.submarine.cluster.internal.server.voters.ServerListCluster.addresses;
import static org.assertj.core.api.Assertions.assertThat;

class AddressClaimsTests {

	private final ServerListCluster cluster = new ServerListCluster(0);

	@Test
	void conflictIsReportedWhileTwoRunningServersClaimTheSameAddress() {
		addresses("ac").forEach((server) -> this.cluster.start(server, addresses("abc")));
		ServerListNode third = this.cluster.servers.get(address('c'));
		ServerReport copy = this.cluster.servers.get(address('a')).reports.own().toBuilder().setId(99).build();
		run(5, () -> third.driver.answer(copy));
		assertThat(third.waitingFor).startsWith("two running servers claim the same address, a:1");
		this.cluster.start(address('b'), addresses("abc"));
		run(10, () -> {
		});
		assertThat(third.waitingFor).isNull();
		assertThat(third.driver.hasVote()).isTrue();
	}

	@Test
	void restartWithAnEmptyDiskIsNotReportedAsAnAddressConflict() {
		addresses("ac").forEach((server) -> this.cluster.start(server, addresses("abc")));
		run(5, () -> {
		});
		this.cluster.wipe(address('a'));
		this.cluster.start(address('a'), addresses("abc"));
		run(10, () -> assertThat(this.cluster.servers.get(address('c')).waitingFor).doesNotContain("same address"));
	}

	private void run(int seconds, Runnable between) {
		for (int round = 0; round < seconds * 4; round++) {
			this.cluster.round(Duration.ofMillis(250), between);
		}
	}

}
