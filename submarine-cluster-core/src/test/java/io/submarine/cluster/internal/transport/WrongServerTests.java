package io.submarine.cluster.internal.transport;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.ServerReport;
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
	void unresolvableHostIsRetriedWithoutGrpcLoggingTheFailure() {
		List<String> lines = new CopyOnWriteArrayList<>();
		Handler handler = new Handler() {

			@Override
			public void publish(LogRecord line) {
				lines.add(line.getMessage());
			}

			@Override
			public void flush() {
			}

			@Override
			public void close() {
			}

		};
		Logger grpc = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");
		grpc.addHandler(handler);
		this.loopback.atEnd(() -> grpc.removeHandler(handler));
		AtomicInteger attempts = new AtomicInteger();
		Connection client = this.loopback.connect(new ServerAddress("stopped.invalid", 6060),
				Loopback.settings(new ClientInterceptor() {

					@Override
					public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options,
							Channel next) {
						attempts.incrementAndGet();
						return next.newCall(method, options);
					}

				}));
		awaitFailure(client, "cannot resolve the host name stopped.invalid");
		Loopback.soon().until(() -> attempts.get() > 2);
		assertThat(lines).noneMatch((line) -> line.contains("resolve"));
	}

	private static void awaitFailure(Connection client, String reason) {
		Inbox inbox = new Inbox();
		Loopback.soon().until(() -> {
			client.call(Loopback.request(System.nanoTime()), inbox);
			return inbox.failures.stream().anyMatch((failure) -> failure.getMessage().contains(reason));
		});
	}

}
