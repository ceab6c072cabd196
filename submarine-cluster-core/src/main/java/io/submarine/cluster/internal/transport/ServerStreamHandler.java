package io.submarine.cluster.internal.transport;

import java.util.function.BiFunction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import org.jspecify.annotations.Nullable;

/**
 * The server side of a scan or change feed stream. The handler requests the next part
 * from the service only when the connection is ready to send it. The memory that a slow
 * reader occupies is therefore limited to one part plus the connection's buffer.
 *
 * @param <Q> the request type
 * @param <P> the type of one part of the response, which is a scan page or a change feed
 * chunk
 */
final class ServerStreamHandler<Q, P extends MessageLite> extends RequestListener<Q, P> implements StreamReceiver<P> {

	private final ServerCall<?, P> call;

	private final BiFunction<Q, StreamReceiver<P>, StreamCall> service;

	private volatile @Nullable StreamCall parts;

	/**
	 * Whether a part has been requested from the service but not delivered yet. The lock
	 * is also held while sending.
	 */
	@GuardedBy("this")
	private boolean requested;

	/**
	 * Whether a thread is currently requesting a part. The service may deliver the part
	 * before that request returns, and this flag prevents the delivery from starting a
	 * nested request.
	 */
	@GuardedBy("this")
	private boolean requesting;

	private ServerStreamHandler(ServerCall<?, P> call, BiFunction<Q, StreamReceiver<P>, StreamCall> service) {
		super(call);
		this.call = call;
		this.service = service;
		call.request(2);
	}

	/**
	 * Creates the server-side definition of a streaming method that is backed by the
	 * given service.
	 */
	static <Q, P extends MessageLite> ServerMethodDefinition<?, ?> of(MethodDescriptor<Q, P> method,
			BiFunction<Q, StreamReceiver<P>, StreamCall> service) {
		return RequestListener.method(method, (call, headers) -> new ServerStreamHandler<>(call, service));
	}

	@Override
	protected void onRequest(Q request) {
		this.call.sendHeaders(new Metadata());
		this.parts = this.service.apply(request, this);
		requestParts();
	}

	@Override
	public void onReady() {
		requestParts();
	}

	@Override
	public void onCancel() {
		super.onCancel();
		StreamCall present = this.parts;
		if (present != null) {
			present.cancel();
		}
	}

	@Override
	public void onNext(P part) {
		synchronized (this) {
			this.requested = false;
			if (!isEnded()) {
				this.call.sendMessage(part);
			}
		}
		requestParts();
	}

	@Override
	public void onEnd() {
		end(Status.OK);
	}

	@Override
	public void onFailure(LinkException failure) {
		end(Status.UNAVAILABLE.withDescription(failure.getMessage()));
	}

	/**
	 * Requests parts one at a time while the connection is ready. The service may deliver
	 * a part synchronously, during the request. In that case this loop requests the next
	 * part, which avoids unbounded recursion.
	 */
	private void requestParts() {
		StreamCall present = begin();
		while (present != null) {
			present.request(1);
			present = next();
		}
	}

	private synchronized @Nullable StreamCall begin() {
		if (this.requesting || this.requested || isEnded() || this.parts == null || !this.call.isReady()) {
			return null;
		}
		this.requesting = true;
		this.requested = true;
		return this.parts;
	}

	private synchronized @Nullable StreamCall next() {
		this.requesting = false;
		return begin();
	}

}
