package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.time.Duration;

import com.google.common.primitives.Bytes;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Frames beyond a limit are rejected before memory is allocated. */
@Tag("server")
class OversizedMessageTests {

	private final AttackedPort attacked = new AttackedPort();

	@AfterEach
	void closePort() {
		this.attacked.close();
	}

	@ParameterizedTest
	@ValueSource(ints = { 8 * 1024 * 1024 + 1, Integer.MAX_VALUE, -1, Integer.MIN_VALUE })
	void frameIsRejectedAsSoonAsItAnnouncesTooManyBytes(int length) throws IOException {
		try (RawConnection connection = this.attacked.connect().greet()) {
			connection.write(RawConnection.header(length, FrameType.CALL, 1));
			connection.readToEnd();
		}
		assertRejected(this.attacked);
	}

	@Test
	void greetingHasAMuchLowerLimit() throws IOException {
		try (RawConnection connection = this.attacked.connect()) {
			connection.write(
					RawConnection.greetingBytes(RawConnection.greeting(Loopback.CLUSTER).setMember("x".repeat(9000))));
			connection.readToEnd();
		}
		assertRejected(this.attacked);
	}

	@Test
	void malformedMessageIsRejected() throws IOException {
		try (RawConnection connection = this.attacked.connect().greet()) {
			connection.write(RawConnection.frameBytes(FrameType.CALL, 1, new byte[] { -1, -1, -1 }));
			connection.readToEnd();
		}
		assertRejected(this.attacked);
	}

	@Test
	void totalSizeOfIncompleteFramesIsLimitedAcrossConnections() throws IOException {
		PortLimits usual = PortLimits.DEFAULT;
		Duration never = Duration.ofHours(1);
		try (AttackedPort small = new AttackedPort(
				new PortLimits(usual.messageBytes(), 10, 10, usual.handshake(), never, never, 500_000))) {
			// The second round shows that closed connections have released their share.
			for (int round = 1; round <= 2; round++) {
				try (RawConnection first = small.connect().greet(); RawConnection second = small.connect().greet()) {
					long before = small.port().stats().receivedBytes();
					byte[] start = Bytes.concat(RawConnection.header(400_000, FrameType.CALL, 1), new byte[390_000]);
					first.write(start);
					Loopback.soon().until(() -> small.port().stats().receivedBytes() >= before + start.length);
					second.write(start);
					long expected = round;
					Loopback.soon().until(() -> Loopback.refused(small.port()) == expected);
					assertThat(small.isClientFromBeforeUp()).isTrue();
				}
				Loopback.soon().until(() -> small.port().stats().connections() == 1);
			}
			assertThat(Loopback.refused(small.port())).isEqualTo(2);
		}
	}

	@Test
	void connectionIsClosedWhenALargeFrameRemainsIncomplete() throws IOException {
		Duration never = Duration.ofHours(1);
		try (AttackedPort hasty = new AttackedPort(Loopback.limits(never, never, Duration.ofMillis(300)));
				RawConnection connection = hasty.connect().greet()) {
			connection.write(RawConnection.header(400_000, FrameType.CALL, 1));
			connection.write(new byte[100_000]);
			connection.readToEnd();
			assertRejected(hasty);
		}
	}

	private static void assertRejected(AttackedPort port) {
		assertThat(port.port().stats().refused()).containsEntry(ConnectionRefusal.HOSTILE, 1L);
		port.assertUnharmed();
	}

}
