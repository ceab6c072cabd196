package io.submarine.cluster.internal.server.raft;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.ServerAddress;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PeerMonitorTests {

	private static final ServerAddress A = new ServerAddress("a", 1);

	private static final ServerAddress B = new ServerAddress("b", 1);

	private static final ServerAddress C = new ServerAddress("c", 1);

	@Test
	void leaderReportsAnUnresponsiveServerUntilTheServerRespondsAgain() {
		List<ServerAddress> alive = new ArrayList<>(List.of(A, B, C));
		PeerMonitor monitor = new PeerMonitor(A, () -> List.of(A, B, C), () -> alive, (server) -> false);
		assertThat(monitor.check()).isEmpty();
		alive.remove(C);
		monitor.check();
		assertThat(monitor.check()).containsExactly(C);
		alive.add(C);
		assertThat(monitor.check()).isEmpty();
	}

	@Test
	void serverThatIsUnresponsiveForOnlyOneCheckIsNotReported() {
		List<ServerAddress> alive = new ArrayList<>(List.of(A));
		PeerMonitor monitor = new PeerMonitor(A, () -> List.of(A, B), () -> alive, (server) -> false);
		assertThat(monitor.check()).isEmpty();
		alive.add(B);
		assertThat(monitor.check()).isEmpty();
		alive.remove(B);
		assertThat(monitor.check()).isEmpty();
	}

	@Test
	void singleServerWhoseAddressChangedDoesNotReportItselfAsUnresponsive() {
		PeerMonitor monitor = new PeerMonitor(A, () -> List.of(A), () -> List.of(B), (server) -> false);
		monitor.check();
		assertThat(monitor.check()).isEmpty();
	}

	@Test
	void followerReportsNoServersAsUnresponsive() {
		PeerMonitor monitor = new PeerMonitor(A, () -> List.of(A, B, C), List::of, (server) -> false);
		monitor.check();
		assertThat(monitor.check()).isEmpty();
	}

}
