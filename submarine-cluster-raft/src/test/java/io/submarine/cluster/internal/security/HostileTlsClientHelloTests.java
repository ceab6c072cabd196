package io.submarine.cluster.internal.security;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.submarine.cluster.testing.Certificates;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** Verifies that a ClientHello cannot cause expensive computations or log output. */
class HostileTlsClientHelloTests {

	private static final int SECP256R1 = 23;

	private static final int SECP384R1 = 24;

	private static final int SECP521R1 = 25;

	private static final int X25519 = 29;

	private static final int X448 = 30;

	private static final int FFDHE2048 = 256;

	private static final int FFDHE8192 = 260;

	private static final int UNKNOWN = 0x7777;

	@ParameterizedTest
	@ValueSource(ints = { SECP384R1, SECP521R1, X448, FFDHE2048, FFDHE8192 })
	void expensiveTlsKeyExchangeGroupIsRejectedInSharedSecretMode(int group) throws Exception {
		SSLEngine server = new EphemeralTls().engine(false);
		assertThatExceptionOfType(SSLException.class).isThrownBy(() -> respond(server, group))
			.withMessageContaining("No common named group");
	}

	@ParameterizedTest
	@ValueSource(ints = { X448, FFDHE2048, FFDHE8192 })
	void expensiveTlsKeyExchangeGroupIsRejectedInCertificateMode(int group) throws Exception {
		SSLEngine server = withCertificates();
		assertThatExceptionOfType(SSLException.class).isThrownBy(() -> respond(server, group))
			.withMessageContaining("No common named group");
	}

	@ParameterizedTest
	@ValueSource(ints = { X25519, SECP256R1, SECP384R1, SECP521R1 })
	void commonEllipticCurvesAreAcceptedInCertificateMode(int group) throws Exception {
		SSLEngine server = withCertificates();
		assertThatNoException().isThrownBy(() -> respond(server, group));
	}

	@Test
	void handshakeFailureOnAClosedConnectionCausesNoUnhandledNettyException() throws Exception {
		List<Runnable> computations = new ArrayList<>();
		EmbeddedChannel channel = new EmbeddedChannel(
				new TlsHandler(new EphemeralTls().engine(false), computations::add));
		channel.writeInbound(Unpooled.wrappedBuffer(hello(UNKNOWN)));
		channel.pipeline().firstContext().close().sync();
		channel.runPendingTasks();
		computations.get(0).run();
		channel.runPendingTasks();
		assertThatNoException().isThrownBy(channel::checkException);
	}

	private static SSLEngine withCertificates() throws Exception {
		SSLContext context = SSLContext.getInstance("TLS");
		context.init(new Certificates().server().toKeyManagerFactory().getKeyManagers(), null, null);
		return new TlsContext(context, List.of("TLSv1.3"), List.of()).accepting();
	}

	private static void respond(SSLEngine server, int group) throws SSLException {
		ByteBuffer out = ByteBuffer.allocate(server.getSession().getPacketBufferSize());
		server.unwrap(ByteBuffer.wrap(hello(group)), out);
		server.getDelegatedTask().run();
		server.wrap(ByteBuffer.allocate(0), out);
	}

	/**
	 * Returns a TLS 1.3 ClientHello that offers one group and contains no key share. A
	 * server that supports the group responds by requesting a share.
	 */
	private static byte[] hello(int group) {
		String versions = "002b" + sized(2, sized(1, "0304"));
		String groups = "000a" + sized(2, sized(2, HexFormat.of().toHexDigits((short) group)));
		String signatures = "000d" + sized(2, sized(2, "0403"));
		String shares = "0033" + sized(2, sized(2, ""));
		String body = "0303" + "00".repeat(32) + sized(1, "") + sized(2, "1301") + sized(1, "00")
				+ sized(2, versions + groups + signatures + shares);
		return HexFormat.of().parseHex("160301" + sized(2, "01" + sized(3, body)));
	}

	private static String sized(int lengthBytes, String hex) {
		return HexFormat.of().toHexDigits(hex.length() / 2, 2 * lengthBytes) + hex;
	}

}
