package io.submarine.cluster.internal.instance;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.ClusterRow;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.database.RegistryException;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.database.Tables;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

@Tag("server")
class ServerProbeTests {

	private static final long DATA_SET = 7;

	private final SimulatedScheduler clock = new SimulatedScheduler();

	private Consumer<ReplyReceiver> server = (receiver) -> receiver
		.onFailure(new LinkException("timeout", false, null));

	@AutoClose
	private final ServerSocket port = new ServerSocket(FreePorts.next(), 100, InetAddress.getLoopbackAddress());

	private final RegistryPoller poller = mock();

	private final ServerProbe probe;

	ServerProbeTests() throws IOException {
		given(this.poller.areServersGone()).willReturn(true);
		given(this.poller.tables()).willReturn(new Tables(
				new ClusterRow(DATA_SET, 1, 30_000, 6_000, 5_000, LogPosition.NONE, 0, "secret"), List.of(), null));
		given(this.poller.readListedInstances())
			.willReturn(List.of(new ServerAddress("127.0.0.1", this.port.getLocalPort())));
		Connection connection = mock(Connection.class, (call) -> {
			this.server.accept(call.getArgument(1));
			return null;
		});
		this.probe = new ServerProbe(this.poller, mock(Connector.class, (call) -> connection), Duration.ofSeconds(9),
				this.clock);
	}

	@Test
	void silentProcessWithAnOpenPortIsGoneAfterTheTimeout() {
		assertPresentFor(9);
		assertThat(this.probe.areServersGone()).isTrue();
	}

	@Test
	void slowServerIsPresentForAsLongAsItResponds() {
		assertPresentFor(8);
		respondAs(DATA_SET, RaftRole.LEADER);
		assertPresentFor(30);
	}

	@Test
	void serverIsGoneAsSoonAsItsPortCloses() throws IOException {
		assertPresentFor(1);
		this.port.close();
		assertThat(this.probe.areServersGone()).isTrue();
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void serversAreNotGoneUntilTheListedInstancesCanBeRead(CapturedOutput output) {
		RegistryException failure = new RegistryException("Read timed out", null);
		given(this.poller.readListedInstances()).willThrow(failure, failure).willReturn(List.of());
		assertThat(this.probe.areServersGone()).isFalse();
		assertPresentFor(2);
		assertThat(this.probe.areServersGone()).isTrue();
		assertThat(output).containsOnlyOnce("Read timed out");
	}

	@ParameterizedTest
	@CsvSource({ "0, FOLLOWER", "7, CLIENT" })
	void newInstanceOrStandbyIsNotAServer(long dataSet, RaftRole role) {
		respondAs(dataSet, role);
		assertThat(this.probe.areServersGone()).isTrue();
	}

	private void respondAs(long dataSet, RaftRole role) {
		this.server = (receiver) -> receiver.onReply(CallReply.newBuilder()
			.setStatus(StatusReply.newBuilder().setDataSet(dataSet).setRole(role.name()))
			.build());
	}

	private void assertPresentFor(int seconds) {
		for (int i = 0; i < seconds; i++) {
			assertThat(this.probe.areServersGone()).as("gone after %s s", i).isFalse();
			this.clock.advance(Duration.ofSeconds(1));
		}
	}

}
