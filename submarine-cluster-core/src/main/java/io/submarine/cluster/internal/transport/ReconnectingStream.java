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
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * A bidirectional gRPC stream of requests and responses that is reopened each time its
 * {@link ReconnectingChannel} reconnects.
 * <p>
 * Every request completes exactly once: when its response arrives, when it times out, or
 * when the connection is lost. If a request fails after it was sent, the server may or
 * may not have received it.
 *
 * @param <Q> the type of the messages that are sent to the server
 * @param <R> the type of the messages that are received from the server
 * @param <A> the type of the response to a single request
 */
public abstract class ReconnectingStream<Q, R, A> {

	/**
	 * The number of messages that gRPC may deliver before the first of them has been
	 * handled.
	 */
	private static final int READ_AHEAD = 16;

	private final ReconnectingChannel channel;

	private final MethodDescriptor<Q, R> method;

	private final long maximumPendingBytes;

	private final Map<Long, PendingRequest<A>> pending = new ConcurrentHashMap<>();

	private final AtomicLong pendingBytes = new AtomicLong();

	private volatile @Nullable ClientCall<Q, R> call;

	/**
	 * Creates a stream that limits the total size of its pending requests.
	 * @param channel the connection that will open the stream
	 * @param method the gRPC method to call
	 * @param maximumPendingBytes the maximum total size of the requests that are waiting
	 * for a response
	 */
	protected ReconnectingStream(ReconnectingChannel channel, MethodDescriptor<Q, R> method, long maximumPendingBytes) {
		this.channel = channel;
		this.method = method;
		this.maximumPendingBytes = maximumPendingBytes;
	}

	/**
	 * Called on the event loop when the connection has been established, or when flow
	 * control allows the stream to accept messages again.
	 */
	protected void onWritable() {
	}

	/**
	 * Handles a message from the server. Called on the event loop.
	 * @param message the received message
	 */
	protected abstract void onMessage(R message);

	/**
	 * Returns the connection that this stream belongs to.
	 * @return the connection
	 */
	protected final ReconnectingChannel channel() {
		return this.channel;
	}

	final boolean isWritable() {
		ClientCall<Q, R> present = this.call;
		return this.channel.isUp() && present != null && present.isReady();
	}

	/**
	 * Sends a message if the connection is up. This method is thread-safe, and messages
	 * are sent in the order in which it is called.
	 * @param message the message to send
	 * @return {@code true} if the message was passed to gRPC; {@code false} if it was
	 * definitely not sent
	 */
	protected final synchronized boolean send(Q message) {
		// Check the connection state before reading the call. In the opposite order, the
		// call could belong to an earlier connection that has since been lost and whose
		// requests have already been failed.
		ClientCall<Q, R> present = this.channel.isUp() ? this.call : null;
		if (present != null) {
			present.sendMessage(message);
		}
		return present != null;
	}

	/**
	 * Registers a request as pending, so that it can be matched with its response. Call
	 * this method before sending the request.
	 * @param request the request to register
	 * @return {@code true} if the request was registered; {@code false} if it has been
	 * failed because the pending requests would exceed the size limit
	 * @throws IllegalArgumentException if another request with the same ID is pending
	 */
	protected final boolean add(PendingRequest<A> request) {
		long before = this.pendingBytes.getAndAdd(request.bytes);
		// Always accept a request if no others are pending. Otherwise, a request that is
		// larger than the limit could never be sent.
		if (before > 0 && before + request.bytes > this.maximumPendingBytes) {
			this.pendingBytes.addAndGet(-request.bytes);
			request.onFailure(Status.RESOURCE_EXHAUSTED.withDescription(
					"the requests waiting for a response from this server would exceed the limit of %s bytes"
						.formatted(this.maximumPendingBytes)));
			return false;
		}
		if (this.pending.putIfAbsent(request.id, request) != null) {
			this.pendingBytes.addAndGet(-request.bytes);
			throw new IllegalArgumentException("A request with ID %s is already in flight".formatted(request.id));
		}
		this.channel.scheduleTick();
		return true;
	}

	final boolean hasPending() {
		return !this.pending.isEmpty();
	}

	final boolean isPending(PendingRequest<A> request) {
		return request.equals(this.pending.get(request.id));
	}

	/**
	 * Completes a pending request with its response. Does nothing if the request has
	 * already completed.
	 * @param id the ID of the request
	 * @param answer the response
	 */
	protected final void complete(long id, A answer) {
		PendingRequest<A> request = this.pending.get(id);
		if (request != null && remove(request)) {
			request.onAnswer(answer);
		}
	}

	/**
	 * Fails a pending request. Does nothing if the request has already completed.
	 * @param request the request to fail
	 * @param reason the reason for the failure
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
	 * Fails all pending requests. Called when the first connection attempt fails, and
	 * when the connection is lost or closed.
	 * @param reason the reason for the failure
	 */
	protected void failAll(Status reason) {
		this.pending.values().forEach((request) -> fail(request, reason));
	}

	final void failOverdue() {
		long now = Clock.SYSTEM.nanoTime();
		for (PendingRequest<A> request : this.pending.values()) {
			if (now - request.deadlineNanos > 0) {
				fail(request, Status.DEADLINE_EXCEEDED.withDescription("the request timed out without a response"));
			}
		}
	}

	final void start(ManagedChannel on) {
		ClientCall<Q, R> next = this.channel.startCall(on, this.method, CallOptions.DEFAULT,
				(created) -> new Events(created, on));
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
			ReconnectingStream.this.channel.postponeTick();
			this.mine.request(1);
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			ReconnectingStream.this.channel
				.onLoop(() -> ReconnectingStream.this.channel.ended(this.on, status, trailers));
		}

	}

	/**
	 * A request that is waiting for its response. Either {@link #onAnswer} or
	 * {@link #onFailure} is called, exactly once.
	 *
	 * @param <A> the response type
	 */
	protected abstract static class PendingRequest<A> {

		private final long id;

		private final int bytes;

		private final long deadlineNanos;

		/**
		 * Creates a request that fails if no response arrives within the timeout.
		 * @param id the request ID, which must be unique among the stream's pending
		 * requests
		 * @param bytes the size of the request in bytes
		 * @param timeoutMillis the timeout in milliseconds, measured from now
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
		 * Called when the response has arrived.
		 * @param answer the response
		 */
		protected abstract void onAnswer(A answer);

		/**
		 * Called when the request has failed. No response is delivered afterward.
		 * @param reason the reason for the failure
		 */
		protected abstract void onFailure(Status reason);

	}

}
