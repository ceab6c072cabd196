package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that the port closes a connection that floods it with HTTP/2 control frames. */
@Tag("server")
class Http2FloodTests {

	/**
	 * This is more frames than the socket buffers can hold while the port is not reading.
	 */
	private static final int FRAMES = 5_000_000;

	/**
	 * The timeouts are long, so only the flood can cause the port to close a connection.
	 */
	private final AttackedPort attacked = new AttackedPort(
			Loopback.limits(Duration.ofHours(1), Duration.ofHours(1), Duration.ofHours(1)));

	private interface Step {

		boolean send(RawConnection connection, int number) throws IOException;

	}

	@AfterEach
	void closePort() {
		this.attacked.close();
	}

	@Test
	void connectionIsClosedOnAnHttp2RapidResetAttack() throws IOException {
		byte[] cancel = ByteBuffer.allocate(4).putInt(8).array();
		flood((connection, number) -> connection.call(number * 2 + 1)
				&& connection.frame(RawConnection.RST_STREAM, 0, number * 2 + 1, cancel));
	}

	@Test
	void connectionIsClosedOnAFloodOfPingFrames() throws IOException {
		flood((connection, number) -> connection.frame(RawConnection.PING, 0, 0, new byte[8]));
	}

	@Test
	void connectionIsClosedOnAFloodOfSettingsFrames() throws IOException {
		byte[] tableSize = ByteBuffer.allocate(6).putShort((short) 1).putInt(4096).array();
		flood((connection, number) -> connection.frame(RawConnection.SETTINGS, 0, 0, tableSize));
	}

	@Test
	void connectionIsClosedOnAFloodOfPriorityFrames() throws IOException {
		byte[] priority = ByteBuffer.allocate(5).putInt(0).put((byte) 16).array();
		flood((connection, number) -> connection.frame(RawConnection.PRIORITY, 0, number * 2 + 1, priority));
	}

	@Test
	void connectionIsClosedOnAFloodOfEmptyDataFrames() throws IOException {
		flood((connection, number) -> (number > 0 || connection.call(1))
				&& connection.frame(RawConnection.DATA, 0, 1, new byte[0]));
	}

	@Test
	void connectionIsClosedOnAFloodOfEmptyContinuationFrames() throws IOException {
		flood((connection, number) -> (number > 0 || connection.frame(RawConnection.HEADERS, 0, 1, new byte[0]))
				&& connection.frame(RawConnection.CONTINUATION, 0, 1, new byte[0]));
	}

	private void flood(Step step) throws IOException {
		try (RawConnection connection = this.attacked.connect().preface()) {
			int sent = 0;
			while (sent < FRAMES && step.send(connection, sent)) {
				sent++;
			}
			assertThat(sent).isLessThan(FRAMES);
			connection.readToEnd();
		}
		this.attacked.assertUnharmed();
	}

}
