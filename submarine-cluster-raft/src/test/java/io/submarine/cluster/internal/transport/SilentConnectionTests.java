package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the port closes a connection that sends no valid greeting within the
 * timeout.
 */
@Tag("server")
class SilentConnectionTests {

	private final AttackedPort attacked = new AttackedPort(
			Loopback.limits(Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofMinutes(1)));

	@AfterEach
	void closePort() {
		this.attacked.close();
	}

	@Test
	void connectionThatSendsNothingIsClosed() throws IOException {
		try (RawConnection connection = this.attacked.connect()) {
			connection.readToEnd();
		}
		this.attacked.assertUnharmed();
	}

	@Test
	void connectionThatStallsInItsGreetingIsClosed() throws IOException {
		byte[] greeting = RawConnection.greetingBytes(RawConnection.greeting(Loopback.CLUSTER));
		try (RawConnection connection = this.attacked.connect()) {
			connection.write(Arrays.copyOf(greeting, greeting.length - 1));
			connection.readToEnd();
		}
		this.attacked.assertUnharmed();
	}

}
