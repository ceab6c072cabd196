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
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Base class for the server-side listeners that handle the requests of a gRPC call. If a
 * request cannot be parsed or its handler throws an exception, the call is closed with a
 * status that does not reveal any details of the failure to the caller.
 *
 * @param <Q> the request type
 * @param <R> the response type
 */
public abstract class RequestListener<Q, R> extends ServerCall.Listener<RequestListener.ParsedRequest<Q>> {

	private static final Logger log = Loggers.get(RequestListener.class);

	private final ServerCall<?, R> call;

	/**
	 * Whether the call has been closed or canceled. Writes are guarded by {@code this}.
	 */
	private volatile boolean ended;

	/**
	 * Creates a listener for a new incoming call.
	 * @param call the incoming call
	 */
	protected RequestListener(ServerCall<?, R> call) {
		this.call = call;
	}

	/**
	 * Creates the server-side definition of a gRPC method. Requests are wrapped in a
	 * {@link ParsedRequest}, so that the listener can handle parse failures.
	 * @param <Q> the request type
	 * @param <R> the response type
	 * @param method the method descriptor
	 * @param handler the handler that creates a listener for each call
	 * @return the method definition
	 */
	public static <Q, R> ServerMethodDefinition<ParsedRequest<Q>, R> method(MethodDescriptor<Q, R> method,
			ServerCallHandler<ParsedRequest<Q>, R> handler) {
		return ServerMethodDefinition.create(
				method.toBuilder(new RequestMarshaller<>(method.getRequestMarshaller()), method.getResponseMarshaller())
					.build(),
				handler);
	}

	/**
	 * Handles a successfully parsed request. Called on the event loop.
	 * @param request the request
	 */
	protected abstract void onRequest(Q request);

	@Override
	public final void onMessage(ParsedRequest<Q> parsed) {
		Q request = parsed.request();
		if (request == null) {
			end(Status.INVALID_ARGUMENT.withDescription("the request is not a valid message"));
			return;
		}
		try {
			onRequest(request);
		}
		catch (RuntimeException ex) {
			log.error("Unexpected exception while handling a request on the cluster port. The gRPC call is "
					+ "closed with status INTERNAL.", ex);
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
	 * Returns whether the call has been closed, in which case no more messages can be
	 * sent.
	 * @return {@code true} if the server has closed the call or the caller has canceled
	 * it
	 */
	protected final boolean isEnded() {
		return this.ended;
	}

	/**
	 * Closes the call. Does nothing if the call is already closed or canceled.
	 * @param status the status to send to the caller
	 */
	protected final synchronized void end(Status status) {
		if (!this.ended) {
			this.ended = true;
			this.call.close(status, new Metadata());
		}
	}

	/**
	 * The result of parsing a request, which also represents a parse failure. If the
	 * marshaller threw an exception instead, gRPC would log a stack trace for every
	 * malformed request, and a caller could fill the disk with log output. The listener
	 * closes the call without logging.
	 *
	 * @param request the request, or {@code null} if the data was not a valid message
	 * @param <Q> the request type
	 */
	public record ParsedRequest<Q>(@Nullable Q request) {

	}

	private record RequestMarshaller<Q>(Marshaller<Q> requests) implements Marshaller<ParsedRequest<Q>> {

		@Override
		public InputStream stream(ParsedRequest<Q> request) {
			throw new UnsupportedOperationException(
					"This server-side marshaller only parses requests and cannot serialize them");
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
