package io.submarine.cluster.internal.transport;

import java.io.IOException;

import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.transport.guard.PortLimits;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A cluster port for tests to attack, with a legitimate client that connects before the
 * attack.
 */
final class AttackedPort implements AutoCloseable {

	private final Loopback loopback;

	private final ScriptedService service = ScriptedService.answering();

	private final ClusterPort port;

	private final Connection before;

	AttackedPort() {
		this(PortLimits.DEFAULT);
	}

	AttackedPort(PortLimits limits) {
		this(Loopback.settings(limits));
	}

	AttackedPort(TransportSettings settings) {
		this.loopback = new Loopback(settings);
		this.port = this.loopback.port(this.service);
		this.before = this.loopback.connected(this.port);
		this.service.requests.clear();
	}

	ClusterPort port() {
		return this.port;
	}

	RawConnection connect() throws IOException {
		return new RawConnection(this.port);
	}

	/**
	 * Asserts that no request from the attacker reached the service, and that the port
	 * still serves existing and new clients.
	 */
	void assertUnharmed() {
		assertThat(this.service.requests).isEmpty();
		Loopback.ask(this.before);
		Loopback.soon().until(() -> this.port.stats().connections() == 1);
		this.loopback.connected(this.port);
		assertThat(this.service.requests).hasSize(2);
	}

	/**
	 * Returns whether the client that connected before the attack can still make a call
	 * without a retry.
	 */
	boolean isClientFromBeforeUp() {
		Inbox inbox = new Inbox();
		this.before.call(Loopback.request(0), inbox);
		Loopback.soon().until(() -> inbox.size() == 1);
		this.service.requests.clear();
		return inbox.failures.isEmpty();
	}

	Connection clientFromBefore() {
		return this.before;
	}

	@Override
	public void close() {
		this.loopback.close();
	}

}
