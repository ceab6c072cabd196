package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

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
		// HTTP/2 does not allow a ping as the first frame, so the port responds and
		// closes the connection.
		byte[] request = ("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + "\0\0\b\6\0\0\0\0\0" + "12345678")
			.getBytes(StandardCharsets.US_ASCII);
		try (RawConnection connection = new RawConnection(this.port)) {
			connection.write(request);
			byte[] answer = connection.readToEnd();
			// The port's first frame is not counted, because it is written before the
			// monitor is installed.
			assertThat(this.port.stats().sentBytes()).isPositive().isBetween(answer.length - 64L, (long) answer.length);
			assertThat(this.port.stats().receivedBytes()).isEqualTo(request.length);
		}
	}

	@Test
	void openAndRejectedConnectionsAreCounted() throws IOException {
		// New connections cannot evict a connection that has already made a call.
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
