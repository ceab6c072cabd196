package io.submarine.cluster.internal.transport;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.submarine.cluster.internal.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * A bidirectional stream of requests and answers, which is opened again with each new
 * connection of a {@link ReconnectingChannel}. Each request is completed once: by its
 * answer, when its time is up, or when the connection is lost. A request that was sent
 * before may have arrived or not.
 *
 * @param <Q> a message to the server
 * @param <R> a message from the server
 * @param <A> the answer to one request
 */
public abstract class ReconnectingStream<Q, R, A> {

	/** How many messages may arrive before the first of them is handled. */
	private static final int READ_AHEAD = 16;

	private final ReconnectingChannel channel;

	private final MethodDescriptor<Q, R> method;

	private final long maximumPendingBytes;

	private final Map<Long, PendingRequest<A>> pending = new ConcurrentHashMap<>();

	private final AtomicLong pendingBytes = new AtomicLong();

	private volatile @Nullable ClientCall<Q, R> call;

	/**
	 * Creates a stream that limits the size of its unanswered requests.
	 * @param channel the connection that will open it
	 * @param method the method to call
	 * @param maximumPendingBytes the maximum size of all unanswered requests
	 */
	protected ReconnectingStream(ReconnectingChannel channel, MethodDescriptor<Q, R> method, long maximumPendingBytes) {
		this.channel = channel;
		this.method = method;
		this.maximumPendingBytes = maximumPendingBytes;
	}

	/**
	 * The connection is up, or the stream can take more messages again. Called on the
	 * event loop.
	 */
	protected void onWritable() {
	}

	/**
	 * Handles a message from the server, on the event loop.
	 * @param message the message
	 */
	protected abstract void onMessage(R message);

	/**
	 * Returns the connection.
	 * @return the connection that opens this stream
	 */
	protected final ReconnectingChannel channel() {
		return this.channel;
	}

	final boolean isWritable() {
		ClientCall<Q, R> present = this.call;
		return this.channel.isUp() && present != null && present.isReady();
	}

	/**
	 * Sends messages in the order of the calls. Thread-safe.
	 * @param message the message
	 * @return false if it was certainly not sent
	 */
	protected final synchronized boolean send(Q message) {
		// The state first. A call that was read before it could belong to a connection
		// that was lost since, whose requests have failed already.
		ClientCall<Q, R> present = this.channel.isUp() ? this.call : null;
		if (present != null) {
			present.sendMessage(message);
		}
		return present != null;
	}

	/**
	 * Adds a request that waits for its answer.
	 * @param request the request, to be sent after this
	 * @return false if the request has failed, because too many bytes are unanswered
	 * @throws IllegalArgumentException if another request with its id is unanswered
	 */
	protected final boolean add(PendingRequest<A> request) {
		long before = this.pendingBytes.getAndAdd(request.bytes);
		// A request that exceeds the limit by itself could otherwise never be sent.
		if (before > 0 && before + request.bytes > this.maximumPendingBytes) {
			this.pendingBytes.addAndGet(-request.bytes);
			request.onFailure(Status.RESOURCE_EXHAUSTED
				.withDescription("more than %s bytes are unanswered".formatted(this.maximumPendingBytes)));
			return false;
		}
		if (this.pending.putIfAbsent(request.id, request) != null) {
			this.pendingBytes.addAndGet(-request.bytes);
			throw new IllegalArgumentException("a request with id %s is in flight already".formatted(request.id));
		}
		this.channel.scheduleTick();
		return true;
	}

	final boolean hasPending() {
		return !this.pending.isEmpty();
	}

	final boolean isPending(PendingRequest<A> request) {
		return this.pending.get(request.id) == request;
	}

	/**
	 * Completes a request, unless that has happened.
	 * @param id the request's id
	 * @param answer its answer
	 */
	protected final void complete(long id, A answer) {
		PendingRequest<A> request = this.pending.get(id);
		if (request != null && remove(request)) {
			request.onAnswer(answer);
		}
	}

	/**
	 * Fails a request, unless it is completed.
	 * @param request the request
	 * @param reason the reason
	 */
	protected final void fail(PendingRequest<A> request, Status reason) {
		if (remove(request)) {
			request.onFailure(reason);
		}
	}

	private boolean remove(PendingRequest<A> request) {
		boolean removed = this.pending.remove(request.id, request);
		if (removed) {
			this.pendingBytes.addAndGet(-request.bytes);
		}
		return removed;
	}

	/**
	 * Fails all requests: the first attempt to connect has failed, or the connection is
	 * lost or closed.
	 * @param reason the reason
	 */
	protected void failAll(Status reason) {
		this.pending.values().forEach((request) -> fail(request, reason));
	}

	final void failOverdue() {
		long now = Clock.SYSTEM.nanoTime();
		for (PendingRequest<A> request : this.pending.values()) {
			if (now - request.deadlineNanos > 0) {
				fail(request, Status.DEADLINE_EXCEEDED.withDescription("no answer in time"));
			}
		}
	}

	final void start(ManagedChannel on, Metadata metadata) {
		ClientCall<Q, R> next = ReconnectingChannel.newCall(on, this.method, CallOptions.DEFAULT);
		next.start(new Events(next, on), metadata);
		next.request(READ_AHEAD);
		this.call = next;
	}

	private final class Events extends ClientCall.Listener<R> {

		private final ClientCall<Q, R> mine;

		private final ManagedChannel on;

		private Events(ClientCall<Q, R> mine, ManagedChannel on) {
			this.mine = mine;
			this.on = on;
		}

		@Override
		public void onHeaders(Metadata headers) {
			ReconnectingStream.this.channel.accepted(this.on);
		}

		@Override
		public void onReady() {
			if (ReconnectingStream.this.channel.isUp()) {
				onWritable();
			}
		}

		@Override
		public void onMessage(R message) {
			ReconnectingStream.this.onMessage(message);
			this.mine.request(1);
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			ReconnectingStream.this.channel
				.onLoop(() -> ReconnectingStream.this.channel.ended(this.on, status, trailers));
		}

	}

	/**
	 * A request that waits for its answer. One of its methods is called, once.
	 *
	 * @param <A> the answer
	 */
	protected abstract static class PendingRequest<A> {

		private final long id;

		private final int bytes;

		private final long deadlineNanos;

		/**
		 * Creates a request that fails after a timeout.
		 * @param id unique among the unanswered requests of the stream
		 * @param bytes its size
		 * @param timeoutMillis the time until it fails
		 */
		protected PendingRequest(long id, int bytes, long timeoutMillis) {
			this.id = id;
			this.bytes = bytes;
			this.deadlineNanos = Clock.SYSTEM.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
		}

		final int bytes() {
			return this.bytes;
		}

		/**
		 * The answer has arrived.
		 * @param answer the answer
		 */
		protected abstract void onAnswer(A answer);

		/**
		 * No answer will arrive.
		 * @param reason the reason
		 */
		protected abstract void onFailure(Status reason);

	}

}
