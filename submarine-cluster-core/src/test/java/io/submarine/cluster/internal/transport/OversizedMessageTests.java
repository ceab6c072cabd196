package io.submarine.cluster.internal.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Messages and headers beyond a limit are rejected before memory is allocated. */
@Tag("server")
class OversizedMessageTests {

	private final AttackedPort attacked = new AttackedPort();

	@AfterEach
	void closePort() {
		this.attacked.close();
	}

	@Test
	void messageDeclaringTwoGibibytesIsRejectedWithoutAllocatingTheMemory() throws IOException {
		long before = usedMemory();
		for (int i = 0; i < 50; i++) {
			try (RawConnection connection = this.attacked.connect().preface()) {
				connection.call(1);
				connection.frame(RawConnection.DATA, 0, 1, head(Integer.MAX_VALUE));
				connection.readToEnd();
			}
		}
		assertThat(usedMemory() - before).isLessThan(64L * 1024 * 1024);
		this.attacked.assertUnharmed();
		assertThat(Loopback.refused(this.attacked.port())).isEqualTo(50);
	}

	@Test
	void connectionWithIncompleteMessagesOnManyCallsIsClosed() throws IOException {
		try (RawConnection connection = this.attacked.connect().preface()) {
			byte[] part = new byte[16_000];
			int calls = 0;
			boolean open = true;
			while (open && calls < PortLimits.CALLS_PER_CONNECTION) {
				int stream = 2 * calls++ + 1;
				open = connection.call(stream)
						&& connection.frame(RawConnection.DATA, 0, stream, head(PortLimits.DEFAULT.messageBytes()));
				for (int sent = 0; open && sent < 1_000_000; sent += part.length) {
					open = connection.frame(RawConnection.DATA, 0, stream, part);
				}
			}
			assertThat(calls).isLessThan(50);
			connection.readToEnd();
		}
		this.attacked.assertUnharmed();
		assertThat(Loopback.refused(this.attacked.port())).isOne();
	}

	@Test
	void totalSizeOfIncompleteMessagesIsLimitedAcrossConnections() throws IOException {
		PortLimits usual = PortLimits.DEFAULT;
		Duration never = Duration.ofHours(1);
		try (AttackedPort small = new AttackedPort(
				new PortLimits(usual.messageBytes(), 10, 10, usual.handshake(), never, never, 500_000));
				RawConnection first = small.connect().preface();
				RawConnection second = small.connect().preface()) {
			for (RawConnection connection : List.of(first, second)) {
				connection.call(1);
				connection.frame(RawConnection.DATA, 0, 1, head(usual.messageBytes()));
				for (int part = 0; part < 20; part++) {
					connection.frame(RawConnection.DATA, 0, 1, new byte[16_000]);
				}
			}
			Loopback.soon().until(() -> Loopback.refused(small.port()) > 0);
			assertThat(small.isClientFromBeforeUp()).isTrue();
		}
	}

	private static byte[] head(int length) {
		return ByteBuffer.allocate(5).put((byte) 0).putInt(length).array();
	}

	@Test
	void compressedMessageIsRejected() throws IOException {
		try (RawConnection connection = this.attacked.connect().preface()) {
			connection.call(1);
			connection.frame(RawConnection.DATA, 0, 1, new byte[] { 1, 0, 0, 0, 1, 0 });
			connection.awaitEnd(1);
		}
		this.attacked.assertUnharmed();
	}

	@Test
	void malformedMessageIsRejected() throws IOException {
		try (RawConnection connection = this.attacked.connect().preface()) {
			connection.call(1);
			connection.frame(RawConnection.DATA, 0, 1,
					new byte[] { 0, 0, 0, 0, 3, (byte) 0xff, (byte) 0xff, (byte) 0xff });
			connection.awaitEnd(1);
		}
		this.attacked.assertUnharmed();
	}

	@Test
	void oversizedHeadersAreRejected() throws IOException {
		ByteArrayOutputStream block = new ByteArrayOutputStream();
		block.write(RawConnection.callHeaders("/submarine.cluster.v1.Cluster/Call"));
		RawConnection.header(block, "x", "y".repeat(12_000));
		try (RawConnection connection = this.attacked.connect().preface()) {
			connection.frame(RawConnection.HEADERS, RawConnection.END_HEADERS, 1, block.toByteArray());
			connection.readToEnd();
		}
		this.attacked.assertUnharmed();
	}

	@Test
	void connectionThatSendsEndlessHeadersIsClosed() throws IOException {
		byte[] part = new byte[16_000];
		Arrays.fill(part, (byte) 'x');
		try (RawConnection connection = this.attacked.connect().preface()) {
			connection.frame(RawConnection.HEADERS, 0, 1, RawConnection.callHeaders("/any/Thing"));
			int sent = 0;
			while (sent < 100_000 && connection.frame(RawConnection.CONTINUATION, 0, 1, part)) {
				sent++;
			}
			assertThat(sent).isLessThan(100_000);
			connection.readToEnd();
		}
		this.attacked.assertUnharmed();
	}

	private static long usedMemory() {
		System.gc();
		return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
	}

}
