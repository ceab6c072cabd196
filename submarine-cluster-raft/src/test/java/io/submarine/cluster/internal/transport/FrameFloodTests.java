package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;

import com.google.common.primitives.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.guard.PortLimits;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that the port closes a connection that floods it with cheap frames. */
@Tag("server")
class FrameFloodTests {

	/** The timeouts are long, so only the flood can make the port close a connection. */
	private final AttackedPort attacked = new AttackedPort(
			Loopback.limits(Duration.ofHours(1), Duration.ofHours(1), Duration.ofHours(1)));

	@AfterEach
	void closePort() {
		this.attacked.close();
	}

	@Test
	void connectionThatKeepsOpeningAndCancelingStreamsIsClosed() throws IOException {
		flood(RawConnection.frameBytes(FrameType.FEED, 1, new byte[0]),
				RawConnection.frameBytes(FrameType.CANCEL, 1, new byte[0]));
	}

	@ParameterizedTest
	@ValueSource(ints = { FrameType.PING, FrameType.CREDIT, FrameType.CANCEL })
	void connectionThatKeepsSendingFramesWithoutAnEffectIsClosed(int type) throws IOException {
		flood(RawConnection.frameBytes(type, 1, new byte[0]));
	}

	@Test
	void cancellationsBelowTheLimitAreAccepted() throws IOException {
		try (RawConnection connection = this.attacked.connect().greet()) {
			for (int id = 1; id <= PortLimits.CANCELLATIONS_PER_WINDOW; id++) {
				connection.frame(FrameType.FEED, id);
				connection.frame(FrameType.CANCEL, id);
			}
			connection.frame(FrameType.CALL, 1000, Loopback.request(7));
			assertThat(connection.read(FrameType.RESPONSE)).isNotEmpty();
		}
	}

	private void flood(byte[]... frames) throws IOException {
		byte[] once = Bytes.concat(frames);
		byte[] burst = Bytes.concat(Collections.nCopies(1000, once).toArray(byte[][]::new));
		try (RawConnection connection = this.attacked.connect().greet()) {
			// These are more bytes than the buffers of the sockets can hold.
			int left = 5000;
			while (left > 0 && connection.write(burst)) {
				left--;
			}
			assertThat(left).isPositive();
			connection.readToEnd();
		}
		assertThat(this.attacked.port().stats().refused()).containsEntry(ConnectionRefusal.HOSTILE, 1L);
		this.attacked.assertUnharmed();
	}

}
