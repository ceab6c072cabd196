package io.submarine.cluster.internal.security;

import java.nio.channels.ClosedChannelException;
import java.security.GeneralSecurityException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

import javax.net.ssl.SSLEngine;

import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class TlsHandlerTests {

	private static final int MAX_STEPS = 100;

	@ParameterizedTest(name = "the client closes the connection: {0}")
	@ValueSource(booleans = { true, false })
	void handshakeThatIsAbandonedAtAnyStepEndsImmediatelyWithoutAnAlert(boolean clientCloses)
			throws GeneralSecurityException {
		EphemeralTls tls = new EphemeralTls();
		for (int steps = 0; steps < MAX_STEPS; steps++) {
			try (Side closing = new Side(tls.engine(clientCloses)); Side peer = new Side(tls.engine(!clientCloses))) {
				advance(closing, peer, steps);
				if (closing.handler.handshakeFuture().isSuccess()) {
					return;
				}
				closing.channel.releaseOutbound();
				var _ = closing.channel.pipeline().close();
				closing.channel.runPendingTasks();
				assertThat(closing.channel.isOpen()).as("open after step %s", steps).isFalse();
				assertThat(closing.channel.outboundMessages()).as("sent after step %s", steps).isEmpty();
				assertThat(closing.handler.handshakeFuture().cause()).isInstanceOf(ClosedChannelException.class);
			}
		}
		throw new AssertionError("The handshake did not finish within " + MAX_STEPS + " steps");
	}

	@ParameterizedTest(name = "the client closes the connection: {0}")
	@ValueSource(booleans = { true, false })
	void establishedConnectionEndsWithACloseAlert(boolean clientCloses) throws GeneralSecurityException {
		EphemeralTls tls = new EphemeralTls();
		try (Side closing = new Side(tls.engine(clientCloses)); Side peer = new Side(tls.engine(!clientCloses))) {
			advance(closing, peer, MAX_STEPS);
			var _ = closing.channel.pipeline().close();
			closing.sendTo(peer);
			assertThat(peer.handler.sslCloseFuture().isSuccess()).isTrue();
		}
	}

	private static void advance(Side first, Side second, int steps) {
		List<Runnable> round = List.of(() -> first.sendTo(second), second::compute, () -> second.sendTo(first),
				first::compute);
		for (int step = 0; step < steps; step++) {
			round.get(step % round.size()).run();
		}
	}

	/** One side of a connection, whose computations run only when the test asks. */
	private static final class Side implements AutoCloseable {

		private final Queue<Runnable> computations = new ArrayDeque<>();

		private final TlsHandler handler;

		private final EmbeddedChannel channel;

		Side(SSLEngine engine) {
			this.handler = new TlsHandler(engine, this.computations::add);
			this.handler.setHandshakeTimeoutMillis(0);
			this.channel = new EmbeddedChannel(this.handler);
		}

		void sendTo(Side peer) {
			for (Object bytes = this.channel.readOutbound(); bytes != null; bytes = this.channel.readOutbound()) {
				peer.channel.writeInbound(bytes);
			}
		}

		void compute() {
			if (!this.computations.isEmpty()) {
				this.computations.remove().run();
				this.channel.runPendingTasks();
			}
		}

		@Override
		public void close() {
			this.channel.finishAndReleaseAll();
		}

	}

}
