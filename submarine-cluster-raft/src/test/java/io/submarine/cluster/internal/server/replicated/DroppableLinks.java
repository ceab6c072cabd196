package io.submarine.cluster.internal.server.replicated;

import java.net.ConnectException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CommitNotice;
import io.submarine.cluster.internal.protocol.Greeting;
import io.submarine.cluster.internal.transport.TappedSecurity;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.internal.transport.frame.Frame;
import io.submarine.cluster.internal.transport.frame.FrameEncoder.Batch;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.frame.OutgoingFrame;

/**
 * Simulates network partitions by dropping all messages between servers in both
 * directions. It can also break the connections to a server, which its callers notice.
 */
public final class DroppableLinks {

	private static final int HEARTBEAT = FrameType.FIRST_OF_RAFT + 3;

	private final Set<ServerAddress> cut = ConcurrentHashMap.newKeySet();

	private final Set<ServerAddress> mute = ConcurrentHashMap.newKeySet();

	/** Maps each open socket for Raft log entries to its sender and receiver. */
	private final Map<Channel, String> raft = new ConcurrentHashMap<>();

	private final Set<String> broken = ConcurrentHashMap.newKeySet();

	private final Map<Channel, String> open = new ConcurrentHashMap<>();

	private final AtomicInteger heartbeats = new AtomicInteger();

	private final AtomicInteger commitNotices = new AtomicInteger();

	private volatile Predicate<String> unreachable = (receiver) -> false;

	private volatile BiPredicate<ServerAddress, String> separated = (sender, receiver) -> false;

	/** Delivers delayed responses, in their order. */
	private volatile Executor distance = Runnable::run;

	/** Delays the responses between servers from now on. */
	void delay(Duration delay, ScheduledExecutorService oneThread) {
		this.distance = (task) -> {
			var _ = oneThread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
		};
	}

	/** Partitions a server from all other servers. */
	public void isolate(ServerAddress server) {
		this.cut.add(server);
	}

	/** Ends the isolation of a server. */
	void reconnect(ServerAddress server) {
		this.cut.remove(server);
	}

	/**
	 * Drops the outgoing calls of a server, but not its responses to calls from other
	 * servers.
	 */
	void cutCallsOf(ServerAddress server) {
		this.mute.add(server);
	}

	/**
	 * Drops calls while a condition holds for the address of their receiver. The
	 * condition must not lock a Raft node. JRaft sends messages while it holds the lock
	 * of a replicator, and stops a replicator while it holds the lock of the node, so
	 * such a condition can cause a deadlock.
	 */
	void cutWhile(Predicate<String> condition) {
		this.unreachable = condition;
	}

	/**
	 * Partitions a group of servers from the other servers while a condition holds. As
	 * for {@link #cutWhile}, the condition must not lock a Raft node.
	 */
	void separateWhile(List<ServerAddress> group, BooleanSupplier condition) {
		List<String> names = group.stream().map(ServerAddress::toString).toList();
		this.separated = (sender, receiver) -> group.contains(sender) != names.contains(receiver)
				&& condition.getAsBoolean();
	}

	/** Closes all connections to a server, and makes new connections fail. */
	public void breakCallsTo(ServerAddress server) {
		this.broken.add(server.toString());
		this.open.forEach((channel, to) -> {
			if (to.equals(server.toString())) {
				var _ = channel.close();
			}
		});
	}

	/** Undoes {@link #breakCallsTo}. */
	public void allowCallsTo(ServerAddress server) {
		this.broken.remove(server.toString());
	}

	public void heal() {
		this.broken.clear();
		this.separated = (sender, receiver) -> false;
		this.unreachable = (receiver) -> false;
		this.mute.clear();
		this.cut.clear();
	}

	/**
	 * Returns the open sockets for log entries. A pair of servers with two sockets
	 * appears twice.
	 */
	Map<Channel, String> ofRaft() {
		return Map.copyOf(this.raft);
	}

	/** How many heartbeats all servers have sent so far. */
	int heartbeats() {
		return this.heartbeats.get();
	}

	/** How many commit notices all servers have sent so far. */
	int commitNotices() {
		return this.commitNotices.get();
	}

	/** Returns settings with which the connections of an instance use these links. */
	public TransportSettings of(ServerAddress from, TransportSettings settings) {
		return TappedSecurity.tap(settings, (to) -> new Tap(from, to.toString()));
	}

	private boolean isCut(ServerAddress from, String to) {
		return this.unreachable.test(to) || this.separated.test(from, to) || this.mute.contains(from)
				|| (!this.cut.isEmpty() && (this.cut.contains(from)
						|| this.cut.stream().anyMatch((server) -> server.toString().equals(to))));
	}

	/** Lets greetings and pings pass, so that a partition does not close connections. */
	private final class Tap extends ChannelDuplexHandler {

		private final ServerAddress from;

		private final String to;

		private Tap(ServerAddress from, String to) {
			this.from = from;
			this.to = to;
		}

		@Override
		public void connect(ChannelHandlerContext context, SocketAddress remote, SocketAddress local,
				ChannelPromise promise) {
			DroppableLinks.this.open.put(context.channel(), this.to);
			if (DroppableLinks.this.broken.contains(this.to)) {
				promise.tryFailure(new ConnectException("the link is cut"));
			}
			else {
				var _ = context.connect(remote, local, promise);
			}
		}

		@Override
		public void handlerRemoved(ChannelHandlerContext context) {
			DroppableLinks.this.open.remove(context.channel());
			DroppableLinks.this.raft.remove(context.channel());
		}

		@Override
		public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
			List<OutgoingFrame> frames = ((Batch) message).frames();
			for (OutgoingFrame frame : frames) {
				if (frame.type() == HEARTBEAT) {
					DroppableLinks.this.heartbeats.incrementAndGet();
				}
				if (frame.message() instanceof CommitNotice) {
					DroppableLinks.this.commitNotices.incrementAndGet();
				}
				if (frame.message() instanceof Greeting greeting && greeting.getLane() == 1) {
					DroppableLinks.this.raft.put(context.channel(), this.from + " -> " + this.to);
				}
			}
			var _ = context.write(new Batch(frames.stream().filter((frame) -> passes(frame.type())).toList()), promise);
		}

		@Override
		public void channelRead(ChannelHandlerContext context, Object message) {
			int type = ((Frame) message).type();
			Executor delay = (type == FrameType.RESPONSE) ? DroppableLinks.this.distance : Runnable::run;
			delay.execute(() -> {
				if (passes(type)) {
					context.fireChannelRead(message);
				}
			});
		}

		private boolean passes(int type) {
			return type == FrameType.GREETING || type == FrameType.PING || !isCut(this.from, this.to);
		}

	}

}
