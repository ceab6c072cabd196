package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.transport.frame.FrameType;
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
			RawConnection client = this.attacked.connect();
			this.connections.add(client);
			client.write(RawConnection.greetingBytes(RawConnection.greeting(Loopback.CLUSTER)));
		}
		// Clients may use 44 of the 50 connections, and one client was already connected.
		Loopback.soon().until(() -> Loopback.refused(this.attacked.port()) >= 6);
		Loopback.soon().until(() -> this.attacked.port().stats().connections() <= 44);
		assertThat(this.attacked.isClientFromBeforeUp()).isTrue();
	}

	@Test
	void openStreamsPerConnectionAreLimited() throws IOException {
		RawConnection connection = this.attacked.connect().greet();
		this.connections.add(connection);
		for (int id = 1; id <= PortLimits.STREAMS_PER_CONNECTION; id++) {
			connection.frame(FrameType.FEED, id);
		}
		connection.frame(FrameType.CALL, 1000, Loopback.request(7));
		assertThat(CallReply.parseFrom(connection.read(FrameType.RESPONSE)).getId()).isEqualTo(7);
		connection.frame(FrameType.FEED, 1001);
		connection.readToEnd();
		Loopback.ask(this.attacked.clientFromBefore());
	}

}
