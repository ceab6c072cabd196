package io.submarine.cluster.internal.server.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class PeerMonitorTests {

	private static final ServerAddress A = new ServerAddress("a", 1);

	private static final ServerAddress B = new ServerAddress("b", 1);

	private static final ServerAddress C = new ServerAddress("c", 1);

	private final List<ServerAddress> neverReached = new ArrayList<>();

	private final List<ServerAddress> connected = new ArrayList<>();

	private long nanos;

	@Test
	void leaderReportsAnUnresponsiveServerUntilTheServerRespondsAgain() {
		List<ServerAddress> alive = new ArrayList<>(List.of(A, B, C));
		PeerMonitor monitor = monitor(() -> List.of(A, B, C), () -> alive);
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
		PeerMonitor monitor = monitor(() -> List.of(A, B), () -> alive);
		assertThat(monitor.check()).isEmpty();
		alive.add(B);
		assertThat(monitor.check()).isEmpty();
		alive.remove(B);
		assertThat(monitor.check()).isEmpty();
	}

	@Test
	void singleServerWhoseAddressChangedDoesNotReportItselfAsUnresponsive() {
		PeerMonitor monitor = monitor(() -> List.of(A), () -> List.of(B));
		monitor.check();
		assertThat(monitor.check()).isEmpty();
	}

	@Test
	void followerReportsNoServersAsUnresponsive() {
		PeerMonitor monitor = monitor(() -> List.of(A, B, C), List::of);
		monitor.check();
		assertThat(monitor.check()).isEmpty();
	}

	@Test
	void removedServerIsNotReportedAsRespondingAgain(CapturedOutput output) {
		List<ServerAddress> peers = new ArrayList<>(List.of(A, B, C));
		List<ServerAddress> alive = new ArrayList<>(List.of(A));
		PeerMonitor monitor = monitor(() -> peers, () -> alive);
		monitor.check();
		monitor.check();
		peers.remove(C);
		alive.add(B);
		monitor.check();
		assertThat(output).contains("b:1 is responding").doesNotContain("c:1 is responding");
	}

	@Test
	void serverThatStartsLateCausesAWarningOnlyIfItStaysAway(CapturedOutput output) {
		this.neverReached.add(C);
		PeerMonitor monitor = monitor(() -> List.of(A, B, C), () -> List.of(A, B));
		monitor.check();
		monitor.check();
		this.nanos += PeerMonitor.START_SPREAD.toNanos();
		monitor.check();
		assertThat(output).containsOnlyOnce("c:1 has not responded yet").doesNotContain("c:1 is not responding");
		this.nanos++;
		monitor.check();
		monitor.check();
		assertThat(output).containsOnlyOnce("c:1 is not responding").containsPattern("WARN .*c:1");
	}

	@Test
	void connectedServerCausesAWarningOnlyIfItStaysSlow(CapturedOutput output) {
		this.connected.add(C);
		List<ServerAddress> alive = new ArrayList<>(List.of(A, B));
		PeerMonitor monitor = monitor(() -> List.of(A, B, C), () -> alive);
		checkDuringTheGracePeriod(monitor);
		alive.add(C);
		monitor.check();
		alive.remove(C);
		checkDuringTheGracePeriod(monitor);
		assertThat(output).doesNotContain("c:1");
		this.nanos++;
		monitor.check();
		assertThat(output).containsPattern("WARN .*c:1 is not responding");
	}

	@Test
	void slowServerThatDisconnectsIsReportedImmediatelyAndOnlyOnce(CapturedOutput output) {
		this.connected.add(C);
		PeerMonitor monitor = monitor(() -> List.of(A, B, C), () -> List.of(A, B));
		monitor.check();
		assertThat(monitor.check()).isEmpty();
		this.connected.remove(C);
		assertThat(monitor.check()).containsExactly(C);
		this.connected.add(C);
		checkDuringTheGracePeriod(monitor);
		this.nanos++;
		monitor.check();
		assertThat(output).containsOnlyOnce("c:1 is not responding");
	}

	private void checkDuringTheGracePeriod(PeerMonitor monitor) {
		monitor.check();
		this.nanos += PeerMonitor.SLOW_SERVER_GRACE.toNanos();
		monitor.check();
	}

	private PeerMonitor monitor(Supplier<List<ServerAddress>> peers, Supplier<List<ServerAddress>> alive) {
		return new PeerMonitor(A, peers, alive, (server) -> !this.connected.contains(server), (server) -> false,
				this.neverReached::contains, () -> this.nanos);
	}

}
