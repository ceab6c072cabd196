package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Connections and calls beyond the limits are rejected. */
@Tag("server")
class ConnectionLimitTests {

	private final AttackedPort attacked = new AttackedPort(new PortLimits(PortLimits.DEFAULT.messageBytes(), 50, 60,
			Duration.ofSeconds(3), Duration.ofSeconds(3), Duration.ofSeconds(60)));

	private final List<RawConnection> connections = new ArrayList<>();

	@AfterEach
	void closePort() throws IOException {
		for (RawConnection connection : this.connections) {
			connection.close();
		}
		this.attacked.close();
	}

	@Test
	void connectionsFromOneAddressAreLimited() throws IOException {
		int maximum = 0;
		for (int i = 0; i < 1_000; i++) {
			this.connections.add(this.attacked.connect());
			maximum = Math.max(maximum, this.attacked.port().stats().connections());
		}
		assertThat(maximum).isLessThanOrEqualTo(50);
		Loopback.ask(this.attacked.clientFromBefore());
		for (RawConnection connection : this.connections) {
			connection.readToEnd();
		}
		Loopback.soon().until(() -> this.attacked.port().stats().connections() == 1);
		assertThat(Loopback.refused(this.attacked.port())).isGreaterThanOrEqualTo(950);
	}

	@Test
	void clientsCannotOccupyAllConnectionSlots() throws IOException {
		for (int i = 0; i < 60; i++) {
			RawConnection client = this.attacked.connect().preface();
			this.connections.add(client);
			client.call(1);
		}
		// Clients may use 44 of the 50 connections, and one client was already connected.
		Loopback.soon().until(() -> Loopback.refused(this.attacked.port()) >= 6);
		Loopback.soon().until(() -> this.attacked.port().stats().connections() <= 44);
		assertThat(this.attacked.isClientFromBeforeUp()).isTrue();
	}

	@Test
	void concurrentCallsPerConnectionAreLimited() throws IOException {
		RawConnection connection = this.attacked.connect().preface();
		this.connections.add(connection);
		for (int i = 0; i <= PortLimits.CALLS_PER_CONNECTION; i++) {
			connection.call(2 * i + 1);
		}
		connection.awaitEnd(2 * PortLimits.CALLS_PER_CONNECTION + 1);
		Loopback.ask(this.attacked.clientFromBefore());
	}

}
