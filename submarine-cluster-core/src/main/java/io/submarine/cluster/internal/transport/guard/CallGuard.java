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
 * Checks each call by its headers, before any of its messages is read: the caller is who
 * the connection was authenticated as, belongs to this cluster, and may call the method.
 * Closes the connection of a caller that fails one of these checks. Also refuses calls
 * that are meant for another server.
 */
final class CallGuard implements ServerInterceptor {

	/** The failures that close the connection. */
	private static final Map<Status.Code, ConnectionRefusal> CLOSING = Map.of(Status.Code.PERMISSION_DENIED,
			ConnectionRefusal.NOT_ALLOWED, Status.Code.FAILED_PRECONDITION, ConnectionRefusal.NOT_ALLOWED,
			Status.Code.UNAVAILABLE, ConnectionRefusal.TOO_MANY);

	/** This server's address in a cluster, as for {@link PortGuard}. */
	private final Function<String, @Nullable String> members;

	private final Predicate<String> otherServers;

	private final @Nullable String environment;

	private final String clientService;

	private final ConnectionQuota<AcceptedConnection> quota;

	CallGuard(Function<String, @Nullable String> members, Predicate<String> otherServers, @Nullable String environment,
			String clientService, ConnectionQuota<AcceptedConnection> quota) {
		this.members = members;
		this.otherServers = otherServers;
		this.environment = environment;
		this.clientService = clientService;
		this.quota = quota;
	}

	@Override
	public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
			ServerCallHandler<Q, R> next) {
		AcceptedConnection connection = call.getAttributes().get(AcceptedConnection.KEY);
		if (connection == null) {
			call.close(Status.UNAVAILABLE.withDescription("closing"), new Metadata());
			return new ServerCall.Listener<>() {
			};
		}
		Status objection = check(connection, call, CallMetadata.caller(headers), headers.get(CallMetadata.ENVIRONMENT));
		if (objection == null && isMisdirected(headers)) {
			return refuseMisdirected(call, headers);
		}
		if (objection == null) {
			connection.called();
			return next.startCall(call, headers);
		}
		call.close(objection, new Metadata());
		ConnectionRefusal refusal = CLOSING.get(objection.getCode());
		if (refusal != null) {
			// Later, as the status is still being written on this thread.
			connection.loop().execute(() -> connection.refuse(refusal, withoutNames(objection)));
		}
		return new ServerCall.Listener<>() {
		};
	}

	/**
	 * After servers have got each other's IP addresses, a name can lead here from a
	 * cache. Raft knows each server by one name. A client may use any alias, such as that
	 * of a load balancer, but not the name of another server.
	 */
	private boolean isMisdirected(Metadata headers) {
		String destination = headers.get(CallMetadata.DESTINATION);
		String self = self(headers);
		return destination != null && !self.isEmpty() && !destination.equals(self)
				&& (CallMetadata.PEER.equals(headers.get(CallMetadata.ROLE)) || this.otherServers.test(destination));
	}

	/** Not counted or logged: the caller closes the connection, and says why. */
	private <Q> ServerCall.Listener<Q> refuseMisdirected(ServerCall<Q, ?> call, Metadata headers) {
		Metadata trailers = new Metadata();
		trailers.put(CallMetadata.REACHED, self(headers));
		call.close(Status.NOT_FOUND.withDescription("the address leads to the server " + self(headers)), trailers);
		return new ServerCall.Listener<>() {
		};
	}

	private String self(Metadata headers) {
		return Objects.requireNonNullElse(this.members.apply(String.valueOf(headers.get(CallMetadata.CLUSTER))), "");
	}

	/** For the log, which must not have names that a stranger sent. */
	private static String withoutNames(Status objection) {
		return (objection.getCode() == Status.Code.FAILED_PRECONDITION)
				? "it tried to connect to another cluster or environment" : String.valueOf(objection.getDescription());
	}

	private @Nullable Status check(AcceptedConnection connection, ServerCall<?, ?> call, @Nullable Identity caller,
			@Nullable String ofCaller) {
		if (caller == null) {
			return Status.UNAUTHENTICATED.withDescription("a call names its cluster and its member in '%s' and '%s'"
				.formatted(CallMetadata.CLUSTER.name(), CallMetadata.MEMBER.name()));
		}
		if (!connection.isAuthenticatedAs(caller)) {
			return Status.PERMISSION_DENIED.withDescription("the caller did not prove the identity it claims");
		}
		if (this.members.apply(caller.cluster()) == null) {
			return Status.FAILED_PRECONDITION
				.withDescription("this server has no cluster '%s'".formatted(caller.cluster()));
		}
		if (this.environment != null && ofCaller != null && !this.environment.equals(ofCaller)) {
			return Status.FAILED_PRECONDITION.withDescription(
					"this server belongs to the environment '%s', and not to '%s' (submarine.cluster.environment)"
						.formatted(this.environment, ofCaller));
		}
		if (!caller.server() && !this.clientService.equals(call.getMethodDescriptor().getServiceName())) {
			return Status.PERMISSION_DENIED.withDescription("only servers of the cluster may call this");
		}
		if (!connection.hasCalled() && !this.quota.settle(connection, caller.server())) {
			return Status.UNAVAILABLE.withDescription("too many clients are connected");
		}
		return null;
	}

}
