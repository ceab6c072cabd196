package io.submarine.cluster.internal.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.X509Bundle;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.GreetingReply;
import io.submarine.cluster.internal.protocol.GreetingReply.Verdict;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.testing.Certificates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Attacks on the handshake with a shared secret. */
@Tag("server")
class HandshakeAttackTests {

	private static final TransportSettings SETTINGS = Secrets.settings("a secret of the cluster");

	private static final X509Bundle STRANGER = new Certificates().server();

	private final AttackedPort attacked = new AttackedPort(
			new TransportSettings(Loopback.limits(Duration.ofSeconds(3), Duration.ofSeconds(60), Duration.ofMinutes(1)),
					SETTINGS.links(), SETTINGS.security()));

	@AfterEach
	void closeAll() {
		this.attacked.close();
	}

	@Test
	void replayedHandshakeIsRejected() throws Exception {
		byte[] recorded = record();
		assertThat(recorded).hasSizeGreaterThan(200);
		long refused = Loopback.refused(this.attacked.port());
		try (RawConnection replay = this.attacked.connect()) {
			replay.write(recorded);
			replay.readToEnd();
		}
		assertThat(Loopback.refused(this.attacked.port())).isEqualTo(refused + 1);
		this.attacked.assertUnharmed();
	}

	@Test
	void eavesdropperSeesNoPlaintext() throws Exception {
		assertThat(new String(record(), StandardCharsets.ISO_8859_1)).doesNotContain(Loopback.CLUSTER, "127.0.0.1");
	}

	@Test
	void manInTheMiddleThatTerminatesTlsIsRejectedAndReceivesNoCall() throws Exception {
		ByteArrayOutputStream seen = new ByteArrayOutputStream();
		Inbox inbox = new Inbox();
		try (ServerSocket between = relayTls().getServerSocketFactory()
			.createServerSocket(0, 1, InetAddress.getLoopbackAddress()); Loopback loopback = new Loopback(SETTINGS)) {
			Connection victim = loopback.connect(new ServerAddress("127.0.0.1", between.getLocalPort()), SETTINGS);
			try (Socket in = between.accept(); Socket out = connectWithTls()) {
				Thread back = new Thread(() -> copy(out, in, new ByteArrayOutputStream()));
				Thread forth = new Thread(() -> copy(in, out, seen));
				back.start();
				forth.start();
				Loopback.soon().until(() -> {
					victim.call(Loopback.request(System.nanoTime()), inbox);
					return inbox.failures.stream()
						.anyMatch((ex) -> ex.getMessage().contains("no shared secret in common"));
				});
				forth.join();
				back.join();
			}
		}
		assertThat(seen.toString(StandardCharsets.ISO_8859_1)).contains(Loopback.CLUSTER).doesNotContain("127.0.0.1");
		assertThat(inbox.replies).isEmpty();
		this.attacked.assertUnharmed();
	}

	/**
	 * The greetings contain no key shares, too many key shares, an all-zero key share,
	 * and trailing bytes.
	 */
	@ParameterizedTest
	@CsvSource({ "0,0", "9,288", "1,32", "1,64" })
	void connectionIsClosedWhenTheFirstHandshakeMessageIsInvalid(byte shares, int bytes) throws Exception {
		try (Socket stranger = connectWithTls()) {
			stranger.getOutputStream().write(Arrays.copyOf(new byte[] { 'S', 'm', 'C', 1, 0, shares }, 9 + bytes));
			assertThat(stranger.getInputStream().readAllBytes()).as("the reason only").hasSize(1);
		}
		this.attacked.assertUnharmed();
	}

	@Test
	void handshakeCancelledByTheCallerIsNotCountedAsARejection() throws Exception {
		SSLEngine engine = relayTls().createSSLEngine();
		engine.setUseClientMode(true);
		ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
		engine.wrap(ByteBuffer.allocate(0), hello);
		try (RawConnection caller = this.attacked.connect()) {
			caller.write(Arrays.copyOf(hello.array(), hello.position()));
			// Send the TLS alert "user_canceled", which is not yet encrypted at this
			// stage.
			caller.write(new byte[] { 21, 3, 3, 0, 2, 1, 90 });
			caller.readToEnd();
		}
		assertThat(Loopback.refused(this.attacked.port())).isZero();
		this.attacked.assertUnharmed();
	}

	@Test
	void callerThatSendsTooMuchBeforeItIsAuthenticatedIsDisconnected() throws Exception {
		Duration never = Duration.ofHours(1);
		try (AttackedPort patient = new AttackedPort(
				new TransportSettings(Loopback.limits(never, never, never), SETTINGS.links(), SETTINGS.security()));
				RawConnection caller = patient.connect()) {
			// Start a ClientHello of 30,000 bytes, and continue it one byte per record.
			// TLS accepts these records, so only the limit can close the connection.
			ByteArrayOutputStream records = new ByteArrayOutputStream();
			records.writeBytes(new byte[] { 22, 3, 3, 0, 4, 1, 0, 0x75, 0x30 });
			for (int i = 0; i < 12_000; i++) {
				records.writeBytes(new byte[] { 22, 3, 3, 0, 1, 0 });
			}
			caller.write(records.toByteArray());
			assertThat(caller.readToEnd()).isEmpty();
			patient.assertUnharmed();
		}
	}

	private Socket connectWithTls() throws Exception {
		return relayTls().getSocketFactory()
			.createSocket(InetAddress.getLoopbackAddress(), this.attacked.port().port());
	}

	/**
	 * Returns the attacker's TLS context, which uses an unrelated certificate and trusts
	 * every peer.
	 */
	private static SSLContext relayTls() throws Exception {
		SSLContext context = SSLContext.getInstance("TLSv1.3");
		context.init(STRANGER.toKeyManagerFactory().getKeyManagers(),
				InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
		return context;
	}

	@Test
	void connectionIsClosedWhenTheHandshakeStalls() throws Exception {
		byte[] recorded = record();
		try (RawConnection halfway = this.attacked.connect()) {
			halfway.write(Arrays.copyOf(recorded, 80));
			halfway.readToEnd();
		}
		this.attacked.assertUnharmed();
	}

	@Test
	void clientMayNotSendRaftRequests() throws Exception {
		assertRefused(new Identity(Loopback.CLUSTER, "client", false), Verdict.ACCEPTED);
	}

	@Test
	void clientMayNotClaimToBeAServer() throws Exception {
		assertRefused(new Identity(Loopback.CLUSTER, "client", true), Verdict.UNPROVEN);
	}

	private void assertRefused(Identity claimed, Verdict verdict) throws Exception {
		GreetingReply reply = ProvenConnection.claim(this.attacked.port(), SETTINGS,
				new Identity(Loopback.CLUSTER, "client", false), claimed);
		assertThat(reply.getVerdict()).isEqualTo(verdict);
		assertThat(this.attacked.port().stats().refused()).containsEntry(ConnectionRefusal.NOT_ALLOWED, 1L);
		this.attacked.assertUnharmed();
	}

	/** Records everything that a client with the secret sends until it is served. */
	private byte[] record() throws Exception {
		ByteArrayOutputStream seen = new ByteArrayOutputStream();
		try (ServerSocket between = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
				Loopback loopback = new Loopback(SETTINGS)) {
			Connection victim = loopback.connect(new ServerAddress("127.0.0.1", between.getLocalPort()), SETTINGS);
			try (Socket in = between.accept();
					Socket out = new Socket(InetAddress.getLoopbackAddress(), this.attacked.port().port())) {
				Thread back = new Thread(() -> copy(out, in, new ByteArrayOutputStream()));
				Thread forth = new Thread(() -> copy(in, out, seen));
				back.start();
				forth.start();
				Loopback.ask(victim);
				victim.close();
				forth.join();
				back.join();
			}
		}
		assertThat(this.attacked.isClientFromBeforeUp()).isTrue();
		return seen.toByteArray();
	}

	private static void copy(Socket from, Socket to, ByteArrayOutputStream seen) {
		try {
			byte[] part = new byte[8192];
			for (int length = from.getInputStream().read(part); length >= 0; length = from.getInputStream()
				.read(part)) {
				seen.write(part, 0, length);
				to.getOutputStream().write(part, 0, length);
			}
			to.shutdownOutput();
		}
		catch (IOException ex) {
			// One of the two sockets was closed.
		}
	}

}
