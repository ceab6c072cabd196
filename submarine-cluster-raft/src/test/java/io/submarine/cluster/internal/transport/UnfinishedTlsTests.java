package io.submarine.cluster.internal.transport;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import io.submarine.cluster.testing.Certificates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A TLS handshake must be complete within the handshake timeout. */
@Tag("server")
class UnfinishedTlsTests {

	private static final Certificates CERTIFICATES = new Certificates();

	/**
	 * Only the handshake timeout is short enough to close a connection during the test.
	 */
	private final AttackedPort attacked = new AttackedPort(
			new TransportSettings(Loopback.limits(Duration.ofSeconds(3), Duration.ofHours(1), Duration.ofHours(1)),
					LinkSettings.DEFAULT, Tls.settings(CERTIFICATES, CERTIFICATES.server()).security()));

	@AfterEach
	void closePort() {
		this.attacked.close();
	}

	@Test
	void handshakeTimesOutWhenTheCallerStallsDuringOrAfterTheClientHello() throws Exception {
		byte[] hello = hello();
		long start = System.nanoTime();
		try (RawConnection whole = this.attacked.connect(); RawConnection half = this.attacked.connect()) {
			whole.write(hello);
			half.write(Arrays.copyOf(hello, hello.length / 2));
			assertThat(whole.readToEnd()).as("the port's part of the handshake").hasSizeGreaterThan(100);
			assertThat(half.readToEnd()).isEmpty();
		}
		assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(2_900));
		assertThat(PortLimits.DEFAULT.handshake()).isEqualTo(ConnectionSecurity.HANDSHAKE_TIMEOUT);
		assertThat(this.attacked.port().stats().refused()).containsEntry(ConnectionRefusal.UNPROVEN, 2L);
		this.attacked.assertUnharmed();
	}

	/** Returns a TLS ClientHello message. */
	private static byte[] hello() throws Exception {
		SSLEngine engine = SSLContext.getDefault().createSSLEngine();
		engine.setUseClientMode(true);
		ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
		engine.wrap(ByteBuffer.allocate(0), hello);
		return Arrays.copyOf(hello.array(), hello.position());
	}

}
