package io.submarine.cluster.internal.transport;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import io.netty.pkitesting.X509Bundle;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.GreetingReply.Verdict;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.security.MutualTls;
import io.submarine.cluster.internal.security.ServerNames;
import io.submarine.cluster.internal.security.TlsContext;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;
import io.submarine.cluster.internal.transport.raft.RaftTransport;
import io.submarine.cluster.testing.Certificates;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that callers need a trusted certificate, and that only a caller with a server
 * certificate may act as a server.
 */
@Tag("server")
class MutualTlsTests {

	private static final Certificates CERTIFICATES = new Certificates();

	private final ScriptedService service = ScriptedService.answering();

	private final Loopback loopback = new Loopback();

	private final AtomicReference<TlsContext> servers = new AtomicReference<>(context(CERTIFICATES.server(), Tls.NEW));

	private final ClusterPort port = this.loopback.port(this.service, Loopback.ANY_PORT,
			Loopback.settings(new MutualTls(this.servers::get, Tls.LOCAL)));

	@AfterEach
	void closeAll() {
		this.loopback.close();
	}

	@Test
	void clientWithACertificateIsServed() {
		Loopback.ask(connect(CERTIFICATES.client()));
		assertThat(this.service.requests).isNotEmpty();
	}

	@Test
	void expiredClientCertificateIsRejected() {
		assertRefused(settings(CERTIFICATES.issue((certificate) -> certificate.addSanDnsName("interpreter.example.com")
			.notAfter(Instant.now().minus(Duration.ofDays(1))))));
	}

	@Test
	void clientCertificateFromAnUntrustedAuthorityIsRejected() {
		assertRefused(settings(Certificates.self((certificate) -> certificate.addSanIpAddress("127.0.0.1"))));
	}

	@Test
	void clientWithoutACertificateIsRejected() {
		assertRefused(settings(null));
	}

	@Test
	void clientUsingPlaintextOrASharedSecretIsRejected() {
		assertRefused(TransportSettings.DEFAULT);
		assertRefused(Secrets.settings("a secret of the cluster"));
	}

	@Test
	void tls12IsRejectedUnlessTheServerEnablesIt() {
		List<String> old = List.of("TLSv1.2");
		TransportSettings client = Loopback
			.settings(new MutualTls(() -> context(CERTIFICATES.client(), old), Tls.LOCAL));
		assertRefused(client);
		this.servers.set(context(CERTIFICATES.server(), List.of("TLSv1.3", "TLSv1.2")));
		Loopback.ask(this.loopback.connect(Loopback.address(this.port), client));
	}

	@Test
	void clientRejectsAServerCertificateWithTheWrongHostName() {
		this.servers
			.set(context(CERTIFICATES.issue((certificate) -> certificate.addSanDnsName("else.example.com")), Tls.NEW));
		assertThat(failure(settings(CERTIFICATES.client())))
			.hasMessageContaining("certificate does not match the expected host name");
		assertThat(this.service.requests).isEmpty();
	}

	@Test
	void clientRejectsAnExpiredServerCertificate() {
		this.servers.set(context(CERTIFICATES.issue((certificate) -> certificate.addSanIpAddress("127.0.0.1")
			.notAfter(Instant.now().minus(Duration.ofDays(1)))), Tls.NEW));
		assertThat(failure(settings(CERTIFICATES.client()))).hasMessageContaining("the peer's certificate has expired");
		assertThat(this.service.requests).isEmpty();
	}

	@Test
	void clientRejectsAServerCertificateFromAnUntrustedAuthority() {
		this.servers
			.set(context(Certificates.self((certificate) -> certificate.addSanIpAddress("127.0.0.1")), Tls.NEW));
		assertThat(failure(settings(CERTIFICATES.client()))).hasMessageContaining("authority");
		assertThat(this.service.requests).isEmpty();
	}

	@Test
	void clientCertificateDoesNotAuthenticateAServer() throws Exception {
		assertThat(claimToBeAServer(CERTIFICATES.client())).isEqualTo(Verdict.UNPROVEN);
		assertThat(claimToBeAServer(CERTIFICATES.server())).isEqualTo(Verdict.ACCEPTED);
	}

	@Test
	void removedServerLosesItsOpenConnection() {
		ServerAddress removed = new ServerAddress("removed.example.com", 1);
		ClusterPort other = new ClusterPort(Loopback.CLUSTER, Loopback.ANY_PORT,
				settings(CERTIFICATES.issue((certificate) -> certificate.addSanDnsName(removed.host()))));
		this.loopback.atEnd(other::close);
		RaftTransport transport = new RaftTransport(other, new TimeoutExtension(Clock.SYSTEM));
		transport.identify(removed);
		this.port.settings().security().acceptServers(List.of(removed));
		transport.keepConnected(List.of(Loopback.address(this.port)));
		Loopback.soon().until(() -> transport.connected() == 1);
		this.port.settings().security().acceptServers(List.of());
		Loopback.soon().until(() -> transport.connected() == 0 && Loopback.refused(this.port) > 0);
	}

	@Test
	void serverCertificateMustMatchTheConfiguredWildcardName() {
		ServerNames pattern = new ServerNames(List.of("*.servers.example.com"), true);
		X509Bundle server = CERTIFICATES
			.issue((certificate) -> certificate.addSanDnsName("server-1.servers.example.com"));
		this.servers.set(context(server, Tls.NEW));
		Loopback.ask(this.loopback.connect(Loopback.address(this.port),
				Loopback.settings(new MutualTls(() -> context(CERTIFICATES.client(), Tls.NEW), pattern))));
		this.servers.set(context(CERTIFICATES.client(), Tls.NEW));
		TransportSettings client = Loopback
			.settings(new MutualTls(() -> context(CERTIFICATES.client(), Tls.NEW), pattern));
		assertThat(failure(client)).hasMessageContaining("certificate does not contain the name of a server");
	}

	@Test
	void newCertificatesApplyToNewConnectionsOnly() {
		Connection before = connect(CERTIFICATES.client());
		Loopback.ask(before);
		Certificates others = new Certificates();
		this.servers.set(Tls.context(others, others.server(), Tls.NEW));
		assertRefused(settings(CERTIFICATES.client()));
		Loopback.ask(this.loopback.connect(Loopback.address(this.port), Tls.settings(others, others.client())));
		Inbox inbox = new Inbox();
		before.call(Loopback.request(7), inbox);
		Loopback.soon().until(() -> inbox.replies.size() == 1);
	}

	private Connection connect(X509Bundle own) {
		return this.loopback.connect(Loopback.address(this.port), settings(own));
	}

	private void assertRefused(TransportSettings settings) {
		long refused = Loopback.refused(this.port);
		this.service.requests.clear();
		assertThat(failure(settings)).isNotNull();
		Loopback.soon().until(() -> Loopback.refused(this.port) > refused);
		assertThat(this.service.requests).isEmpty();
	}

	private LinkException failure(TransportSettings settings) {
		Inbox inbox = new Inbox();
		this.loopback.connect(Loopback.address(this.port), settings).call(Loopback.request(1), inbox);
		Loopback.soon().until(() -> inbox.size() == 1);
		assertThat(inbox.failures).hasSize(1);
		return inbox.failures.get(0);
	}

	private Verdict claimToBeAServer(X509Bundle own) throws Exception {
		Identity server = new Identity(Loopback.CLUSTER, "127.0.0.1:1", true);
		return ProvenConnection.claim(this.port, settings(own), server, server).getVerdict();
	}

	private static TransportSettings settings(@Nullable X509Bundle own) {
		return Tls.settings(CERTIFICATES, own);
	}

	private static TlsContext context(@Nullable X509Bundle own, List<String> protocols) {
		return Tls.context(CERTIFICATES, own, protocols);
	}

}
