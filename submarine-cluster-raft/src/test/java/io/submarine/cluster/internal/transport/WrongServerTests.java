package io.submarine.cluster.internal.transport;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.netty.channel.EventLoop;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;
import io.submarine.cluster.internal.transport.raft.RaftTransport;
import io.submarine.cluster.testing.Certificates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests host names that resolve to the wrong server or do not resolve at all. */
@Tag("server")
class WrongServerTests {

	private static final ServerAddress OTHER = new ServerAddress("other", 6060);

	private final Loopback loopback = new Loopback();

	private final ScriptedService service = ScriptedService.answering();

	@AfterEach
	void closeAll() {
		this.loopback.close();
	}

	static Stream<TransportSettings> securityModes() {
		Certificates certificates = new Certificates();
		return Stream.of(TransportSettings.DEFAULT, Secrets.settings("a secret of the cluster"),
				Tls.settings(certificates, certificates.server()));
	}

	@ParameterizedTest
	@MethodSource("securityModes")
	void serverConnectsOnlyWhenThePeerIdentifiesItselfWithTheExpectedAddress(TransportSettings settings) {
		ClusterPort wrong = this.loopback.port(this.service, Loopback.ANY_PORT, settings);
		ServerAddress address = Loopback.address(wrong);
		wrong.identify(OTHER);
		ClusterPort own = new ClusterPort(Loopback.CLUSTER, Loopback.ANY_PORT, settings);
		this.loopback.atEnd(own::close);
		RaftTransport caller = new RaftTransport(own, new TimeoutExtension(Clock.SYSTEM));
		caller.identify(own.start());
		List<String> reported = new CopyOnWriteArrayList<>();
		Loopback.soon().until(() -> {
			caller.exchange(address, ServerReport.getDefaultInstance(), (report) -> reported.add(report.getAddress()));
			return !reported.isEmpty();
		});
		assertThat(reported).containsOnly(OTHER.toString());
		assertThat(caller.connected()).isZero();
		wrong.identify(address);
		Loopback.soon().until(() -> caller.connected() == 1);
	}

	@ParameterizedTest
	@MethodSource("securityModes")
	void clientMayReachAServerThroughAnAliasButNotThroughAnotherServersAddress(TransportSettings settings) {
		ClusterPort wrong = this.loopback.port(this.service, Loopback.ANY_PORT, settings);
		wrong.identify(OTHER);
		wrong.otherServers(List.of(Loopback.address(wrong)));
		Connection client = this.loopback.connect(Loopback.address(wrong), settings);
		awaitFailure(client, "reached a different server, other:6060");
		assertThat(this.service.requests).isEmpty();
		wrong.otherServers(List.of());
		Loopback.ask(client);
	}

	@Test
	void unresolvableHostIsNamedAsTheCause() {
		Connection client = this.loopback.connect(new ServerAddress("stopped.invalid", 6060),
				TransportSettings.DEFAULT);
		awaitFailure(client, "cannot resolve the host name stopped.invalid");
	}

	@Test
	void nextAddressOfAHostIsTriedWhenTheFirstRefusesConnections() throws Exception {
		ServerAddress server = Loopback.address(this.loopback.port(this.service));
		CompletableFuture<String> outcome = new CompletableFuture<>();
		try (EventLoops loops = new EventLoops(1)) {
			EventLoop loop = loops.next();
			ConnectionAttempt attempt = new ConnectionAttempt(server, new Identity(Loopback.CLUSTER, "test", false), 1,
					loop, TransportSettings.DEFAULT, () -> outcome.complete("connected"),
					(failure) -> outcome.complete(failure.message()));
			List<InetAddress> addresses = List.of(InetAddress.ofLiteral("::1"), InetAddress.ofLiteral(server.host()));
			loop.execute(() -> attempt.connect(addresses));
			assertThat(outcome).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("connected");
		}
	}

	private static void awaitFailure(Connection client, String reason) {
		Inbox inbox = new Inbox();
		Loopback.soon().until(() -> {
			client.call(Loopback.request(System.nanoTime()), inbox);
			return inbox.failures.stream().anyMatch((failure) -> failure.getMessage().contains(reason));
		});
	}

}
