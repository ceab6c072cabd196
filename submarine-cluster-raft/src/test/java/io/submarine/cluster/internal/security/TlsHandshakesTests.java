package io.submarine.cluster.internal.security;

import java.nio.channels.ClosedChannelException;
import java.security.GeneralSecurityException;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLProtocolException;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TlsHandshakesTests {

	@Test
	void userCanceledAlertOnJdk25IsTreatedAsAClosedConnectionNotARejection() {
		assertThat(TlsHandshakes.isClosed(plaintextAlert("user_canceled"))).isTrue();
		assertThat(TlsHandshakes.isClosed(plaintextAlert("bad_certificate"))).isFalse();
	}

	@Test
	void handshakeWriteFailureIsTreatedAsAClosedConnectionNotARejection() throws GeneralSecurityException {
		SslHandler tls = new SslHandler(new EphemeralTls().engine(true));
		EmbeddedChannel channel = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {

			@Override
			public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
				ReferenceCountUtil.release(message);
				promise.tryFailure(new ClosedChannelException());
			}

		}, tls);
		assertThat(tls.handshakeFuture().cause()).isInstanceOf(SSLException.class).matches(TlsHandshakes::isClosed);
		channel.finishAndReleaseAll();
	}

	private static Throwable plaintextAlert(String alert) {
		return new SSLProtocolException("Unexpected exception").initCause(
				new GeneralSecurityException("Unexpected plaintext alert received: Level: warning; Alert: " + alert));
	}

}
