package io.submarine.cluster.internal.transport;

import java.net.URL;

import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioSocketChannel;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class NioOnlyClassLoaderTests {

	private static final String EPOLL = "io.netty.channel.epoll.Epoll";

	@Test
	void applicationWithoutEpollSharesItsTransport() {
		assertThat(NioOnlyClassLoader.loadBuilders(getClass().getClassLoader())).isInstanceOf(NettyGrpcBuilders.class);
	}

	@Test
	void applicationWithEpollGetsACopyOfTheTransportThatNeverLoadsEpoll() throws Exception {
		WithEpoll application = new WithEpoll();
		GrpcBuilders builders = NioOnlyClassLoader.loadBuilders(application);
		try (EventLoops loops = new EventLoops(1)) {
			ManagedChannelBuilder<?> channel = builders.channel("127.0.0.1:1", NioSocketChannel::new, loops.group(),
					1_000, 1_024);
			ClassLoader copy = channel.getClass().getClassLoader();
			assertThat(copy).isInstanceOf(NioOnlyClassLoader.class);
			assertThat(copy.loadClass(NettyChannelBuilder.class.getName())).isSameAs(channel.getClass());
			assertThat(copy.loadClass(Channel.class.getName())).isSameAs(Channel.class);
			assertThatExceptionOfType(ClassNotFoundException.class)
				.isThrownBy(() -> copy.loadClass("io.grpc.netty.Missing"));
		}
		assertThat(application.epollRequested).isFalse();
	}

	/** Pretends to contain Netty's epoll classes. */
	private static final class WithEpoll extends ClassLoader {

		private volatile boolean epollRequested;

		WithEpoll() {
			super(WithEpoll.class.getClassLoader());
		}

		@Override
		protected URL findResource(String name) {
			return name.equals(EPOLL.replace('.', '/') + ".class") ? Channel.class.getResource("Channel.class") : null;
		}

		@Override
		protected Class<?> findClass(String name) throws ClassNotFoundException {
			if (name.equals(EPOLL)) {
				this.epollRequested = true;
			}
			throw new ClassNotFoundException(name);
		}

	}

}
