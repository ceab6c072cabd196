package io.submarine.cluster.internal.server.replicated;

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

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;

import io.submarine.cluster.ServerAddress;

import org.jspecify.annotations.Nullable;

/**
 * Simulates network partitions by dropping all messages between servers in both
 * directions. It can also break the connections to a server, which its callers notice.
 */
public final class DroppableLinks {

	private final Set<ServerAddress> cut = ConcurrentHashMap.newKeySet();

	private final Set<ServerAddress> mute = ConcurrentHashMap.newKeySet();

	/** Maps each open stream of Raft log entries to its sender and receiver. */
	private final Map<ClientCall<?, ?>, String> raft = new ConcurrentHashMap<>();

	private final Set<String> broken = ConcurrentHashMap.newKeySet();

	private final Set<DroppableCall<?, ?>> open = ConcurrentHashMap.newKeySet();

	private final AtomicInteger heartbeats = new AtomicInteger();

	private volatile Predicate<String> unreachable = (receiver) -> false;

	private volatile BiPredicate<ServerAddress, String> separated = (sender, receiver) -> false;

	/** Delivers delayed responses, in their order. */
	private volatile Executor distance = Runnable::run;

	/** Delays the responses on the streams between servers from now on. */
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

	/** Cancels all open calls to a server, and makes new calls fail. */
	public void breakCallsTo(ServerAddress server) {
		this.broken.add(server.toString());
		this.open.stream()
			.filter((call) -> call.to.equals(server.toString()))
			.forEach((call) -> call.cancel("the link is cut", null));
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
	 * Returns the open Raft streams between servers. A pair of servers with two streams
	 * appears twice.
	 */
	Map<ClientCall<?, ?>, String> ofRaft() {
		return Map.copyOf(this.raft);
	}

	/** How many heartbeats all servers have sent so far. */
	int heartbeats() {
		return this.heartbeats.get();
	}

	public ClientInterceptor of(ServerAddress from) {
		return new ClientInterceptor() {

			@Override
			public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options,
					Channel next) {
				if (DroppableLinks.this.broken.contains(next.authority())) {
					return new DeadCall<>();
				}
				ClientCall<Q, A> call = new DroppableCall<>(next.newCall(method, options), method, from,
						next.authority());
				if (method.getFullMethodName().equals("submarine.cluster.v1.Raft/STREAM")) {
					DroppableLinks.this.raft.put(call, from + " -> " + next.authority());
				}
				return call;
			}

		};
	}

	private boolean isCut(ServerAddress from, String to) {
		return this.unreachable.test(to) || this.separated.test(from, to) || this.mute.contains(from)
				|| (!this.cut.isEmpty() && (this.cut.contains(from)
						|| this.cut.stream().anyMatch((server) -> server.toString().equals(to))));
	}

	private final class DroppableCall<Q, A> extends SimpleForwardingClientCall<Q, A> {

		private final ServerAddress from;

		private final String to;

		private final Executor responses;

		private final boolean ofHeartbeats;

		private DroppableCall(ClientCall<Q, A> call, MethodDescriptor<Q, A> method, ServerAddress from, String to) {
			super(call);
			this.from = from;
			this.to = to;
			this.responses = (method.getType() == MethodType.BIDI_STREAMING)
					? (task) -> DroppableLinks.this.distance.execute(task) : Runnable::run;
			this.ofHeartbeats = method.getFullMethodName().equals("submarine.cluster.v1.Raft/HEARTBEATS");
		}

		@Override
		public void start(Listener<A> listener, Metadata headers) {
			DroppableLinks.this.open.add(this);
			super.start(new SimpleForwardingClientCallListener<>(listener) {

				@Override
				public void onMessage(A message) {
					DroppableCall.this.responses.execute(() -> {
						if (!isCut(DroppableCall.this.from, DroppableCall.this.to)) {
							listener.onMessage(message);
						}
					});
				}

				@Override
				public void onClose(Status status, Metadata trailers) {
					DroppableLinks.this.open.remove(DroppableCall.this);
					DroppableLinks.this.raft.remove(DroppableCall.this);
					super.onClose(status, trailers);
				}

			}, headers);
		}

		@Override
		public void sendMessage(Q message) {
			if (this.ofHeartbeats) {
				DroppableLinks.this.heartbeats.incrementAndGet();
			}
			if (!isCut(this.from, this.to)) {
				super.sendMessage(message);
			}
		}

	}

	private static final class DeadCall<Q, R> extends ClientCall<Q, R> {

		@Override
		public void start(Listener<R> listener, Metadata headers) {
			listener.onClose(Status.UNAVAILABLE.withDescription("the link is cut"), new Metadata());
		}

		@Override
		public void request(int count) {
		}

		@Override
		public void cancel(@Nullable String message, @Nullable Throwable cause) {
		}

		@Override
		public void halfClose() {
		}

		@Override
		public void sendMessage(Q message) {
		}

	}

}
