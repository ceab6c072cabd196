package io.submarine.cluster.internal.transport.guard;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies the limits for data that arrives before a caller is authenticated. */
class HandshakeGuardTests {

	private final AtomicLong bytesOfAll = new AtomicLong();

	private final List<String> rejections = new ArrayList<>();

	private boolean authenticated;

	private final EmbeddedChannel channel = new EmbeddedChannel(
			new HandshakeGuard(() -> this.authenticated, this.bytesOfAll, this.rejections::add));

	@AfterEach
	void closeChannel() {
		this.channel.finishAndReleaseAll();
	}

	@Test
	void unauthenticatedCallerIsRejectedAboveTheByteLimitAndItsBytesAreReleasedOnClose() {
		receive(HandshakeGuard.MAX_BYTES);
		assertThat(this.rejections).isEmpty();
		receive(1);
		assertThat(this.rejections)
			.containsExactly("the caller sent more than 65536 bytes before it was authenticated");
		assertThat(this.channel.inboundMessages()).hasSize(1);
		this.channel.finishAndReleaseAll();
		assertThat(this.bytesOfAll).hasValue(0);
	}

	@Test
	void onlySmallHandshakesAreAcceptedWhileTheLimitForAllConnectionsIsExceeded() {
		this.bytesOfAll.set(HandshakeGuard.MAX_BYTES_OF_ALL);
		receive(HandshakeGuard.SMALL_BYTES);
		assertThat(this.rejections).isEmpty();
		receive(1);
		assertThat(this.rejections).hasSize(1);
	}

	@Test
	void handshakeByteLimitDoesNotApplyAfterAuthentication() {
		receive(100);
		this.authenticated = true;
		receive(2 * HandshakeGuard.MAX_BYTES);
		assertThat(this.rejections).isEmpty();
		assertThat(this.channel.inboundMessages()).hasSize(2);
		assertThat(this.bytesOfAll).hasValue(0);
	}

	private void receive(int bytes) {
		this.channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
	}

}
