package io.submarine.cluster.internal.transport;

import java.io.IOException;

import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
class PortStatsTests {

	private final Loopback loopback = new Loopback();

	private final ClusterPort port = this.loopback.port(ScriptedService.answering(), Loopback.ANY_PORT,
			Loopback.settings(new PortLimits(PortLimits.DEFAULT.messageBytes(), 1, 10)));

	@AfterEach
	void closePort() {
		this.loopback.close();
	}

	@Test
	void sentAndReceivedBytesAreCountedAtTheSocketLevel() throws IOException {
		// The port responds to the wrong cluster name and closes the connection.
		byte[] request = RawConnection.greetingBytes(RawConnection.greeting("other"));
		try (RawConnection connection = new RawConnection(this.port)) {
			connection.write(request);
			byte[] answer = connection.readToEnd();
			assertThat(this.port.stats().sentBytes()).isPositive().isEqualTo(answer.length);
			assertThat(this.port.stats().receivedBytes()).isEqualTo(request.length);
		}
	}

	@Test
	void openAndRejectedConnectionsAreCounted() throws IOException {
		// New connections cannot evict a connection that has been accepted.
		Connection first = this.loopback.connected(this.port);
		for (int i = 0; i < 3; i++) {
			try (RawConnection more = new RawConnection(this.port)) {
				assertThat(more.readToEnd()).isEmpty();
			}
		}
		assertThat(this.port.stats().refused()).containsEntry(ConnectionRefusal.TOO_MANY, 3L);
		assertThat(this.port.stats().connections()).isOne();
		first.close();
		Loopback.soon().until(() -> this.port.stats().connections() == 0);
	}

}
