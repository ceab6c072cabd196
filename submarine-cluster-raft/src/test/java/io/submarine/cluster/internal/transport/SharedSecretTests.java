package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.security.SharedSecret;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Only callers that know the cluster's secret are served. */
@Tag("server")
class SharedSecretTests {

	private static final String OLD = "the old secret of the cluster";

	private static final String NEW = "the new secret of the cluster";

	private final ScriptedService service = ScriptedService.answering();

	private final Loopback loopback = new Loopback(Secrets.settings(OLD));

	@AfterEach
	void closeAll() {
		this.loopback.close();
	}

	@Test
	void callerWithTheSecretIsServed() {
		Loopback.ask(this.loopback.connect(this.loopback.port(this.service)));
		assertThat(this.service.requests).isNotEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "b\u00fccher-m\u00fcller-1", "\u8ba2\u5355-\ud83d\ude80", " my shop\t", "100%-%41" })
	void callerWithAnyNameIsServed(String name) {
		try (NetworkConnector connector = new NetworkConnector(Loopback.CLUSTER, name, Secrets.settings(OLD))) {
			Loopback.ask(connector.connect(Loopback.address(this.loopback.port(this.service))));
		}
		assertThat(this.service.requests).isNotEmpty();
	}

	@Test
	void callerIsServedWhenOneOfSeveralSecretsMatches() {
		ClusterPort port = this.loopback.port(this.service, Loopback.ANY_PORT, Secrets.settings("any other", OLD));
		Loopback.ask(this.loopback.connect(Loopback.address(port), Secrets.settings(NEW, OLD)));
	}

	@Test
	void callerWithAWrongSecretIsRejected() {
		ClusterPort port = this.loopback.port(this.service);
		assertRefused(port, Secrets.settings(NEW), "has no shared secret in common with this instance");
	}

	@Test
	void callerWithoutASecretIsRejected() {
		ClusterPort port = this.loopback.port(this.service);
		assertRefused(port, TransportSettings.DEFAULT, "");
	}

	@Test
	void clientWithASecretSendsNoRequestToAServerWithoutASecret() {
		ClusterPort port = this.loopback.port(this.service, Loopback.ANY_PORT, TransportSettings.DEFAULT);
		LinkException failure = failure(port, Secrets.settings(OLD));
		assertThat(failure).hasMessageContaining("does not use shared secret authentication");
		assertThat(this.service.requests).isEmpty();
	}

	@Test
	void abortedHandshakeIsNotReportedAsADifferentSecurityMode() throws IOException {
		byte[] internalErrorAlert = { 21, 3, 3, 0, 2, 2, 80 };
		try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			Connection connection = this.loopback.connect(
					new ServerAddress(server.getInetAddress().getHostAddress(), server.getLocalPort()),
					Secrets.settings(OLD));
			try (Socket socket = server.accept()) {
				assertThat(socket.getInputStream().read()).isPositive();
				socket.getOutputStream().write(internalErrorAlert);
				Loopback.soon()
					.untilAsserted(() -> assertThat(failure(connection))
						.hasStackTraceContaining("failed and will be retried"));
			}
		}
	}

	@Test
	void callerWithTheCorrectSecretButAnotherClusterNameIsRejected() {
		ClusterPort port = this.loopback.port(this.service);
		Connection connection = this.loopback.connector("workbench-server", Secrets.settings(OLD))
			.connect(Loopback.address(port));
		assertThat(failure(connection)).hasMessageContaining("does not belong to cluster 'workbench-server'");
		assertThat(Loopback.refused(port)).isPositive();
	}

	@Test
	void secretRotationKeepsExistingConnectionsOpen() {
		List<String> servers = new CopyOnWriteArrayList<>(List.of(OLD));
		ClusterPort port = this.loopback.port(this.service, Loopback.ANY_PORT,
				Loopback.settings(new SharedSecret(() -> servers)));
		Connection before = this.loopback.connected(port);
		servers.add(NEW);
		Loopback.ask(this.loopback.connect(Loopback.address(port), Secrets.settings(NEW)));
		servers.remove(OLD);
		assertRefused(port, Secrets.settings(OLD), "no shared secret in common");
		Inbox inbox = new Inbox();
		before.call(Loopback.request(7), inbox);
		Loopback.soon().until(() -> inbox.replies.size() == 1);
	}

	private void assertRefused(ClusterPort port, TransportSettings settings, String reason) {
		long before = Loopback.refused(port);
		this.service.requests.clear();
		assertThat(failure(port, settings)).hasMessageContaining(reason);
		assertThat(Loopback.refused(port)).isGreaterThan(before);
		assertThat(this.service.requests).isEmpty();
	}

	private LinkException failure(ClusterPort port, TransportSettings settings) {
		return failure(this.loopback.connect(Loopback.address(port), settings));
	}

	private static LinkException failure(Connection connection) {
		Inbox inbox = new Inbox();
		connection.call(Loopback.request(1), inbox);
		Loopback.soon().until(() -> inbox.size() == 1);
		assertThat(inbox.failures).singleElement().returns(false, LinkException::sent);
		return inbox.failures.get(0);
	}

}
