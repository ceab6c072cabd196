package io.submarine.cluster.internal.transport.guard;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import org.jspecify.annotations.Nullable;

/**
 * Limits the incomplete messages of a call, which are kept in memory: their total size on
 * one connection and on all, and the time until each is complete. Runs on the
 * connection's event loop.
 */
final class MessageGuard extends ServerStreamTracer {

	/**
	 * A client with messages like heartbeats is not closed for the large ones of others.
	 */
	private static final int SMALL_BYTES = 16 * 1024;

	private final PortLimits limits;

	/** Of all connections of the port. */
	private final AtomicLong bytesOfAll;

	private @Nullable AcceptedConnection connection;

	/** Received bytes of the incomplete message. */
	private long bytes;

	private int completed;

	private @Nullable Future<?> timeout;

	MessageGuard(PortLimits limits, AtomicLong bytesOfAll) {
		this.bytesOfAll = bytesOfAll;
		this.limits = limits;
	}

	@Override
	public void serverCallStarted(ServerCallInfo<?, ?> call) {
		this.connection = call.getAttributes().get(AcceptedConnection.KEY);
	}

	@Override
	public void inboundWireSize(long more) {
		AcceptedConnection from = this.connection;
		if (from == null) {
			return;
		}
		this.bytes += more;
		long ofAll = this.bytesOfAll.addAndGet(more);
		if (from.addIncomplete(more) > this.limits.incompleteBytes()) {
			refuse(from, "more than %s bytes of incomplete messages".formatted(this.limits.incompleteBytes()));
		}
		else if (ofAll > this.limits.incompleteBytesOfAll() && this.bytes > SMALL_BYTES && !from.isPeer()) {
			refuse(from, "more than %s bytes of incomplete messages on all connections"
				.formatted(this.limits.incompleteBytesOfAll()));
		}
		if (this.timeout == null) {
			int before = this.completed;
			this.timeout = from.loop()
				.schedule(() -> onTimeout(before, from), this.limits.idle().toMillis(), TimeUnit.MILLISECONDS);
		}
	}

	private void onTimeout(int before, AcceptedConnection from) {
		this.timeout = null;
		if (this.bytes > 0 && this.completed == before) {
			refuse(from, "a message that was not complete within " + this.limits.idle());
		}
	}

	/** Later, when gRPC has handled the bytes that just came. */
	private void refuse(AcceptedConnection from, String reason) {
		from.loop().execute(() -> from.refuse(ConnectionRefusal.HOSTILE, reason));
	}

	@Override
	public void inboundMessageRead(int number, long wireSize, long size) {
		reset();
		this.completed++;
	}

	@Override
	public void streamClosed(Status status) {
		reset();
		if (this.timeout != null) {
			this.timeout.cancel(false);
		}
		if (this.connection != null && status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
			refuse(this.connection, "a message of more than %s bytes".formatted(this.limits.messageBytes()));
		}
	}

	private void reset() {
		if (this.connection != null) {
			this.connection.addIncomplete(-this.bytes);
			this.bytesOfAll.addAndGet(-this.bytes);
			this.bytes = 0;
		}
	}

}
