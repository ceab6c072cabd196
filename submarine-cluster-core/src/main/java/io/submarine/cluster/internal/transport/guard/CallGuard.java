package io.submarine.cluster.internal.transport.guard;

import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes each call based on its headers, before any of its messages are read. The
 * caller must claim an identity for which the connection was authenticated, must belong
 * to this cluster and environment, and must be allowed to call the method. If one of
 * these checks fails, the connection is closed.
 * <p>
 * This interceptor also rejects calls that are addressed to a different server.
 *
 * @param members maps a cluster name to this server's address in that cluster, as for
 * {@link PortGuard}
 */
record CallGuard(Function<String, @Nullable String> members, Predicate<String> otherServers,
		@Nullable String environment, String clientService,
		ConnectionQuota<AcceptedConnection> quota) implements ServerInterceptor {

	/**
	 * The rejection statuses that also close the connection, each mapped to the reason
	 * under which the rejection is counted.
	 */
	private static final Map<Status.Code, ConnectionRefusal> CLOSING = Map.of(Status.Code.PERMISSION_DENIED,
			ConnectionRefusal.NOT_ALLOWED, Status.Code.FAILED_PRECONDITION, ConnectionRefusal.NOT_ALLOWED,
			Status.Code.UNAVAILABLE, ConnectionRefusal.TOO_MANY);

	@Override
	public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
			ServerCallHandler<Q, R> next) {
		AcceptedConnection connection = call.getAttributes().get(AcceptedConnection.KEY);
		if (connection == null) {
			call.close(Status.UNAVAILABLE.withDescription("the server is closing the connection"), new Metadata());
			return new ServerCall.Listener<>() {
			};
		}
		Status violation = EarlierRelease.isCaller(headers) ? EarlierRelease.REJECTION
				: check(connection, call, CallMetadata.caller(headers), headers.get(CallMetadata.ENVIRONMENT));
		if (violation == null && isMisdirected(headers)) {
			return rejectMisdirected(call, headers);
		}
		if (violation == null) {
			connection.markCalled();
			return next.startCall(call, headers);
		}
		call.close(violation, new Metadata());
		ConnectionRefusal refusal = CLOSING.get(violation.getCode());
		if (refusal != null) {
			// Close the connection in a later task, because this thread is still writing
			// the status to the caller.
			connection.loop().execute(() -> connection.reject(refusal, withoutNames(violation)));
		}
		return new ServerCall.Listener<>() {
		};
	}

	/**
	 * Returns whether the call is addressed to a different server. This can happen if a
	 * server receives an IP address that another server had before, while the caller
	 * still uses a cached DNS record.
	 * <p>
	 * Raft identifies each server by exactly one address, so a call from a server must be
	 * addressed to this server's own address. A client may use any alias, such as the
	 * address of a load balancer, but not the address of another server.
	 */
	private boolean isMisdirected(Metadata headers) {
		String destination = headers.get(CallMetadata.DESTINATION);
		String self = self(headers);
		return destination != null && !self.isEmpty() && !destination.equals(self)
				&& (CallMetadata.PEER.equals(headers.get(CallMetadata.ROLE)) || this.otherServers.test(destination));
	}

	/**
	 * Rejects a call that is addressed to a different server, and tells the caller which
	 * server it has reached. The rejection is neither counted nor logged here, because
	 * the caller closes the connection and logs the reason.
	 */
	private <Q> ServerCall.Listener<Q> rejectMisdirected(ServerCall<Q, ?> call, Metadata headers) {
		Metadata trailers = new Metadata();
		trailers.put(CallMetadata.REACHED, self(headers));
		call.close(Status.NOT_FOUND.withDescription("the connection reached a different server, " + self(headers)),
				trailers);
		return new ServerCall.Listener<>() {
		};
	}

	private String self(Metadata headers) {
		return Objects.requireNonNullElse(this.members.apply(String.valueOf(headers.get(CallMetadata.CLUSTER))), "");
	}

	/**
	 * Returns the reason for a rejection in a form that is safe to log. The log must not
	 * contain cluster or environment names that were sent by an untrusted caller.
	 */
	private static String withoutNames(Status violation) {
		return (violation.getCode() == Status.Code.FAILED_PRECONDITION)
				? "the caller belongs to a different cluster or environment"
				: String.valueOf(violation.getDescription());
	}

	private @Nullable Status check(AcceptedConnection connection, ServerCall<?, ?> call, @Nullable Identity caller,
			@Nullable String ofCaller) {
		if (caller == null) {
			return Status.UNAUTHENTICATED.withDescription(
					("every call must specify the cluster name in the '%s' header and the caller's name in "
							+ "the '%s' header")
						.formatted(CallMetadata.CLUSTER.name(), CallMetadata.MEMBER.name()));
		}
		if (!connection.isAuthenticatedAs(caller)) {
			return Status.PERMISSION_DENIED
				.withDescription("the caller is not authenticated for the identity that it claims");
		}
		if (this.members.apply(caller.cluster()) == null) {
			return Status.FAILED_PRECONDITION
				.withDescription("the server does not belong to cluster '%s'".formatted(caller.cluster()));
		}
		if (!Objects.equals(this.environment, ofCaller)) {
			return Status.FAILED_PRECONDITION.withDescription(
					"the server belongs to %s, but the caller belongs to %s (see submarine.cluster.environment)"
						.formatted(describe(this.environment), describe(ofCaller)));
		}
		if (!caller.server() && !this.clientService.equals(call.getMethodDescriptor().getServiceName())) {
			return Status.PERMISSION_DENIED.withDescription("only servers of the cluster may call this method");
		}
		if (!connection.hasCalled() && !this.quota.classify(connection, caller.server())) {
			return Status.UNAVAILABLE.withDescription("the server has reached its limit for client connections (see "
					+ "submarine.cluster.server.max-connections and "
					+ "submarine.cluster.server.max-connections-per-address)");
		}
		return null;
	}

	private static String describe(@Nullable String environment) {
		return (environment != null) ? "environment '%s'".formatted(environment) : "no environment";
	}

}
