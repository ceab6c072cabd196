package io.submarine.cluster.internal.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;

import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.internal.transport.frame.FrameType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the port closes a connection that sends anything other than frames, without
 * decoding the data. This applies both before and after authentication.
 */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class ForeignProtocolTests {

	private AttackedPort attacked;

	/** The settings of the port. */
	TransportSettings settings() {
		return TransportSettings.DEFAULT;
	}

	@BeforeEach
	void openPort() {
		this.attacked = new AttackedPort(settings());
	}

	@AfterEach
	void closePort() {
		this.attacked.close();
	}

	@Test
	void connectionThatSendsASofaBoltFrameIsClosed() throws Exception {
		byte[] type = "com.example.Gadget".getBytes(StandardCharsets.US_ASCII);
		// The Bolt header contains protocol 2, version 1, the request type, command 1,
		// version 2, an ID, the Hessian codec, a switch, a timeout, and lengths of up to
		// 2 GiB.
		byte[] bolt = ByteBuffer.allocate(24 + type.length)
			.put(new byte[] { 2, 1, 1, 0, 1, 2 })
			.putInt(1)
			.put(new byte[] { 1, 0 })
			.putInt(3000)
			.putShort((short) type.length)
			.putShort((short) 0)
			.putInt(Integer.MAX_VALUE)
			.put(type)
			.array();
		expectClosed(bolt);
	}

	@Test
	void connectionThatSendsAHessianObjectIsClosed() throws Exception {
		byte[] hessian = "C0\u0014com.example.Gadget\u0091\u0004name`\u0004boom".getBytes(StandardCharsets.ISO_8859_1);
		expectClosed(hessian);
	}

	@Test
	void connectionThatSendsASerializedJavaObjectIsClosed() throws Exception {
		expectClosed(new byte[] { (byte) 0xac, (byte) 0xed, 0, 5, 's', 'r', 0, 4, 'e', 'v', 'i', 'l' });
	}

	@Test
	void connectionThatSendsAnHttp1RequestIsClosed() throws Exception {
		expectClosed("GET /actuator/health HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
	}

	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3, 5, 8, 13, 21, 34 })
	void connectionThatSendsRandomBytesIsClosed(long seed) throws Exception {
		byte[] random = new byte[4096];
		new Random(seed).nextBytes(random);
		expectClosed(random);
	}

	@Test
	void callerOfAnEarlierReleaseIsRejectedAndTheLogNamesTheUpgradeStep(CapturedOutput log) throws Exception {
		ProvenConnection.expectClosed(this.attacked.port(), settings(),
				"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
		assertThat(log).contains("runs an earlier release", "stop all instances of the earlier release");
		this.attacked.assertUnharmed();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, FrameType.GREETING, FrameType.RESPONSE, FrameType.PART, FrameType.END, 31 })
	void clientThatSendsAFrameOfAnUnexpectedTypeIsDisconnected(int type) throws Exception {
		ProvenConnection.expectClosed(this.attacked.port(), settings(),
				RawConnection.conversation(Loopback.CLUSTER, type, new byte[0]));
		assertThat(this.attacked.port().stats().refused()).containsEntry(ConnectionRefusal.HOSTILE, 1L);
		this.attacked.assertUnharmed();
	}

	@Test
	void requestWithoutAGreetingIsNotServed() throws Exception {
		expectClosed(RawConnection.frameBytes(FrameType.CALL, 1, Loopback.request(1).toByteArray()));
	}

	@Test
	void connectionThatSendsACallForAnotherClusterIsClosed() throws Exception {
		ProvenConnection.expectClosed(this.attacked.port(), settings(),
				RawConnection.conversation("workbench-server", FrameType.CALL, Loopback.request(1).toByteArray()));
		assertThat(this.attacked.port().stats().refused()).containsEntry(ConnectionRefusal.NOT_ALLOWED, 1L);
		this.attacked.assertUnharmed();
	}

	private void expectClosed(byte[] bytes) throws Exception {
		try (RawConnection connection = this.attacked.connect()) {
			connection.write(bytes);
			connection.readToEnd();
		}
		Loopback.soon()
			.untilAsserted(() -> assertThat(Loopback.refused(this.attacked.port()))
				.as("refused: %s", this.attacked.port().stats().refused())
				.isOne());
		ProvenConnection.expectClosed(this.attacked.port(), settings(), bytes);
		assertThat(this.attacked.port().stats().refused()).containsEntry(ConnectionRefusal.HOSTILE,
				settings().security().equals(ConnectionSecurity.NONE) ? 2L : 1L);
		this.attacked.assertUnharmed();
	}

}
