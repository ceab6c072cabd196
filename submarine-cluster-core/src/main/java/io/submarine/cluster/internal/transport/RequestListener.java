package io.submarine.cluster.internal.transport;

import java.io.InputStream;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the requests of a call. If a request is not a valid message, or its handling
 * fails, the call ends with a status that has no details of the failure.
 *
 * @param <Q> the request
 * @param <R> the answer
 */
public abstract class RequestListener<Q, R> extends ServerCall.Listener<RequestListener.ParsedRequest<Q>> {

	private static final Logger log = LoggerFactory.getLogger(RequestListener.class);

	private final ServerCall<?, R> call;

	/** Guarded by this for writing. */
	private volatile boolean ended;

	/**
	 * Creates one for a new call.
	 * @param call the call
	 */
	protected RequestListener(ServerCall<?, R> call) {
		this.call = call;
	}

	/**
	 * Combines a method with its handler, for the server.
	 * @param <Q> the request
	 * @param <R> the answer
	 * @param method the method
	 * @param handler creates a listener for each call
	 * @return the method's definition
	 */
	public static <Q, R> ServerMethodDefinition<ParsedRequest<Q>, R> method(MethodDescriptor<Q, R> method,
			ServerCallHandler<ParsedRequest<Q>, R> handler) {
		return ServerMethodDefinition.create(
				method.toBuilder(new RequestMarshaller<>(method.getRequestMarshaller()), method.getResponseMarshaller())
					.build(),
				handler);
	}

	/**
	 * Handles a request, on the event loop.
	 * @param request the request
	 */
	protected abstract void onRequest(Q request);

	@Override
	public final void onMessage(ParsedRequest<Q> parsed) {
		Q request = parsed.request();
		if (request == null) {
			end(Status.INVALID_ARGUMENT.withDescription("not a valid message"));
			return;
		}
		try {
			onRequest(request);
		}
		catch (RuntimeException ex) {
			log.error("The handling of a request failed", ex);
			end(Status.INTERNAL);
		}
	}

	@Override
	public void onCancel() {
		synchronized (this) {
			this.ended = true;
		}
	}

	/**
	 * Returns whether the call has ended, so that nothing more can be sent.
	 * @return true if either side has ended the call
	 */
	protected final boolean isEnded() {
		return this.ended;
	}

	/**
	 * Ends the call, unless it has ended.
	 * @param status the status for the caller
	 */
	protected final synchronized void end(Status status) {
		if (!this.ended) {
			this.ended = true;
			this.call.close(status, new Metadata());
		}
	}

	/**
	 * The result of parsing a request. If the marshaller threw an exception, gRPC would
	 * log its stack trace each time, and a caller could fill the disk. So the listener
	 * ends the call instead.
	 *
	 * @param request the request; {@code null} if it is not a valid message
	 * @param <Q> the request
	 */
	public record ParsedRequest<Q>(@Nullable Q request) {

	}

	private record RequestMarshaller<Q>(Marshaller<Q> requests) implements Marshaller<ParsedRequest<Q>> {

		@Override
		public InputStream stream(ParsedRequest<Q> request) {
			throw new UnsupportedOperationException("a server sends no requests");
		}

		@Override
		public ParsedRequest<Q> parse(InputStream stream) {
			try {
				return new ParsedRequest<>(this.requests.parse(stream));
			}
			catch (StatusRuntimeException ex) {
				return new ParsedRequest<>(null);
			}
		}

	}

}
