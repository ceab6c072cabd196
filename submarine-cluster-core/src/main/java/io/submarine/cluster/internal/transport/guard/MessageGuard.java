package io.submarine.cluster.internal.transport.guard;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import org.jspecify.annotations.Nullable;

/**
 * Limits the partially received messages of a call, which gRPC buffers in memory. The
 * guard limits their total size per connection, their total size across all connections,
 * and the time that a message may take to arrive completely. All methods run on the
 * connection's event loop.
 */
final class MessageGuard extends ServerStreamTracer {

	/**
	 * The size up to which a message is exempt from the limit across all connections. A
	 * client that sends only small messages, such as heartbeats, is thus not disconnected
	 * because other clients send large ones.
	 */
	private static final int SMALL_BYTES = 16 * 1024;

	private final PortLimits limits;

	/**
	 * The total size in bytes of the partially received messages on all connections of
	 * the port.
	 */
	private final AtomicLong bytesOfAll;

	private @Nullable AcceptedConnection connection;

	/**
	 * The number of bytes of this call's current message that have been received so far.
	 */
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
			reject(from, "the partially received messages on this connection exceeded the limit of %s bytes"
				.formatted(this.limits.incompleteBytes()));
		}
		else if (ofAll > this.limits.incompleteBytesOfAll() && this.bytes > SMALL_BYTES && !from.isPeer()) {
			reject(from, "the partially received messages on all connections together exceeded the limit of %s bytes"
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
			reject(from, "the caller did not finish sending a message within " + this.limits.idle().toMillis() + " ms");
		}
	}

	/**
	 * Closes the connection in a later task on the event loop, after gRPC has finished
	 * processing the bytes that have just arrived.
	 */
	private void reject(AcceptedConnection from, String reason) {
		from.loop().execute(() -> from.reject(ConnectionRefusal.HOSTILE, reason));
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
			reject(this.connection, "the caller sent a message that exceeds the maximum size of %s bytes"
				.formatted(this.limits.messageBytes()));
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
