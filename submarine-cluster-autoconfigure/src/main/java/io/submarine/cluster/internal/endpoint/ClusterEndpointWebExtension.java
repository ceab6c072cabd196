package io.submarine.cluster.internal.endpoint;

import java.util.function.Supplier;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.OutcomeUnknownException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;
import org.springframework.util.MimeType;

/**
 * {@link EndpointWebExtension @EndpointWebExtension} for the {@link ClusterEndpoint}. It
 * answers a failed request with its HTTP status and with problem details.
 */
@EndpointWebExtension(endpoint = ClusterEndpoint.class)
public class ClusterEndpointWebExtension {

	private static final MimeType PROBLEM = MimeType.valueOf("application/problem+json");

	private final ClusterEndpoint endpoint;

	public ClusterEndpointWebExtension(ClusterEndpoint endpoint) {
		this.endpoint = endpoint;
	}

	/**
	 * See {@link ClusterEndpoint#status}.
	 * @param cluster the name of the cluster
	 * @return its status; 404 if there is no such cluster
	 */
	@ReadOperation
	public WebEndpointResponse<Object> status(@Selector String cluster) {
		return answer(() -> this.endpoint.status(cluster));
	}

	/**
	 * See {@link ClusterEndpoint#look}.
	 * @param cluster the name of the cluster
	 * @param part the part to show
	 * @param limit the maximum number of locks, entries, leases or changes
	 * @param after only locks or entries with a later name, or leases with a larger id
	 * @param prefix only locks or entries whose names begin with it
	 * @return the part; 400, 403, 404, 409 or 503 with the reason
	 */
	@ReadOperation
	public WebEndpointResponse<Object> look(@Selector String cluster, @Selector String part, @Nullable Integer limit,
			@Nullable String after, @Nullable String prefix) {
		return answer(() -> this.endpoint.look(cluster, part, limit, after, prefix));
	}

	/**
	 * See {@link ClusterEndpoint#operate}.
	 * @param cluster the name of the cluster
	 * @param operation the operation
	 * @param server the next leader
	 * @param member the id of the member
	 * @param lost the lost servers
	 * @return what was done; 400, 404, 409 or 503 with the reason
	 */
	@WriteOperation
	public WebEndpointResponse<Object> operate(@Selector String cluster, @Selector String operation,
			@Nullable String server, @Nullable String member, @Nullable String lost) {
		return answer(() -> this.endpoint.operate(cluster, operation, server, member, lost));
	}

	static WebEndpointResponse<Object> answer(Supplier<Object> operation) {
		try {
			return new WebEndpointResponse<>(operation.get());
		}
		catch (EndpointProblemException ex) {
			return problem(ex.status(), ex);
		}
		catch (ClusterException ex) {
			return problem(WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE, ex);
		}
	}

	private static WebEndpointResponse<Object> problem(int status, RuntimeException reason) {
		String outcome = (reason instanceof OutcomeUnknownException) ? "UNKNOWN" : "NOT_APPLIED";
		return new WebEndpointResponse<>(
				new ClusterDescriptors.Problem(status, String.valueOf(reason.getMessage()), outcome), status, PROBLEM);
	}

}
