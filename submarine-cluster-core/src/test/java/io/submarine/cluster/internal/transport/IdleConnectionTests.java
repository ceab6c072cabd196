package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.time.Duration;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the port closes idle connections, except for connections from this library's
 * clients.
 */
@Tag("server")
class IdleConnectionTests {

	/** The timeout for the first call is long, because the machine may be busy. */
	private final AttackedPort attacked = new AttackedPort(
			Loopback.limits(Duration.ofSeconds(4), Duration.ofSeconds(4), Duration.ofMillis(600)));

	@AfterEach
	void closePort() {
		this.attacked.close();
	}

	@Test
	void connectionThatIsIdleAfterACallReceivesAGoAwayFrame() throws IOException {
		try (RawConnection connection = this.attacked.connect().preface()) {
			connection.call(1);
			connection.frame(RawConnection.RST_STREAM, 0, 1, new byte[] { 0, 0, 0, 8 });
			connection.awaitGoAway();
		}
		this.attacked.assertUnharmed();
	}

	@Test
	void connectionIsClosedWhenAMessageRemainsIncomplete() throws IOException {
		try (RawConnection connection = this.attacked.connect().preface()) {
			connection.call(1);
			connection.frame(RawConnection.DATA, 0, 1, new byte[] { 0, 0, 0, 0, 100, 1 });
			connection.readToEnd();
		}
		this.attacked.assertUnharmed();
		assertThat(Loopback.refused(this.attacked.port())).isOne();
	}

	@Test
	void idleClientOfThisLibraryStaysConnected() throws IOException {
		try (RawConnection silent = this.attacked.connect().preface();
				RawConnection idle = this.attacked.connect().preface()) {
			idle.call(1);
			idle.frame(RawConnection.RST_STREAM, 0, 1, new byte[] { 0, 0, 0, 8 });
			idle.awaitGoAway();
			silent.readToEnd();
		}
		Loopback.soon().until(() -> this.attacked.port().stats().connections() == 1);
		assertThat(this.attacked.isClientFromBeforeUp()).isTrue();
		this.attacked.assertUnharmed();
	}

}
