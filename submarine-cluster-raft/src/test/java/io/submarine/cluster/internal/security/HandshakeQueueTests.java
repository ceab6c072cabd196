package io.submarine.cluster.internal.security;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies the order in which the computations of handshakes run. */
class HandshakeQueueTests {

	private Runnable drain;

	private final HandshakeQueue queue = new HandshakeQueue((task) -> this.drain = task);

	private final List<String> completed = new ArrayList<>();

	@ParameterizedTest
	@CsvSource({ "10.0.0.1, 10.0.0.66", "10.0.0.1, 10.0.1.%s", "2001:db8::1, 2001:db8::66",
			"2001:db8:0:1::1, 2001:db8:0:2::%s", "2001:db8:1::1, 2001:db8:2:%s::1", "10.0.0.1, 2001:db8::%s" })
	void handshakeFloodDelaysAPeerAtAnotherAddressByOnlyOneTask(String member, String flood) {
		for (int i = 0; i < 100; i++) {
			submit(this.queue.executorFor(from(flood.formatted(i))), "flood " + i);
		}
		submit(this.queue.executorFor(from(member)), "member");
		this.drain.run();
		assertThat(this.completed).hasSize(101).startsWith("flood 0", "member", "flood 1");
	}

	@Test
	void handshakeInProgressPrecedesNewHandshakesFromTheSameAddress() {
		Executor member = this.queue.executorFor(from("10.0.0.1"));
		submit(member, "hello");
		this.drain.run();
		submit(this.queue.executorFor(from("10.0.0.1")), "flood");
		submit(member, "proof");
		this.drain.run();
		assertThat(this.completed).containsExactly("hello", "proof", "flood");
	}

	@Test
	void queuedHandshakeTasksOfClosedConnectionsAreDiscarded() {
		Channel closed = from("10.0.0.1");
		submit(this.queue.executorFor(closed), "closed");
		submit(this.queue.executorFor(from("10.0.0.2")), "open");
		closed.close().syncUninterruptibly();
		this.drain.run();
		assertThat(this.completed).containsExactly("open");
	}

	private void submit(Executor connection, String name) {
		connection.execute(() -> this.completed.add(name));
	}

	private static Channel from(String address) {
		return new EmbeddedChannel() {

			@Override
			protected SocketAddress remoteAddress0() {
				return new InetSocketAddress(address, 1);
			}

		};
	}

}
