package io.submarine.cluster.internal.transport.guard;

import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;

/**
 * The listening socket of a cluster port. It checks each accepted connection before any
 * data is read from it, and before it occupies an event loop.
 */
final class ListeningChannel extends NioServerSocketChannel {

	private static final int ACCEPT_BATCH = 16;

	private final Predicate<Channel> admission;

	/** The connections that have been accepted since accepting was last paused. */
	private final List<Channel> batch = new ArrayList<>();

	private volatile boolean started;

	ListeningChannel(ServerSocketChannel bound, Predicate<Channel> admission) {
		super(bound);
		this.admission = admission;
	}

	@Override
	protected void doBind(SocketAddress address) {
		this.started = true;
	}

	/**
	 * Hides that the socket is already bound until the bootstrap asks to bind it.
	 * Otherwise, Netty could accept a waiting connection before the handlers are
	 * installed.
	 */
	@Override
	public boolean isActive() {
		return this.started && super.isActive();
	}

	@Override
	protected int doReadMessages(List<Object> accepted) throws Exception {
		if (this.batch.size() >= ACCEPT_BATCH) {
			pause();
			return 0;
		}
		int count = super.doReadMessages(accepted);
		if (count > 0 && accepted.getLast() instanceof Channel channel && !this.admission.test(channel)) {
			accepted.removeLast();
			channel.unsafe().closeForcibly();
			return 0;
		}
		if (count > 0) {
			this.batch.add((Channel) accepted.getLast());
		}
		return count;
	}

	/**
	 * Stops accepting connections until the event loops have registered all connections
	 * of the current batch. Otherwise, a flood of connections would fill the task queues
	 * of the event loops and delay the messages from other servers.
	 */
	private void pause() {
		config().setAutoRead(false);
		var _ = eventLoop().schedule(() -> {
			if (this.batch.stream().allMatch((channel) -> channel.isRegistered() || !channel.isOpen())) {
				this.batch.clear();
				config().setAutoRead(true);
			}
			else {
				pause();
			}
		}, 1, TimeUnit.MILLISECONDS);
	}

}
