package io.submarine.cluster.internal.actuator.endpoint;

import java.util.List;
import java.util.function.BooleanSupplier;

import org.springframework.boot.actuate.endpoint.SecurityContext;

/**
 * Decides who may call the endpoints over HTTP. A login alone is not enough, because most
 * applications let their customers log in, and the endpoints reveal internal addresses,
 * the attributes of members and the names of jobs.
 *
 * @param roles the roles of which a caller needs one. If there are none, a caller is
 * admitted only if no login is required
 * @param loginRequired whether untrusted callers may be able to send the current request
 */
public record EndpointAccess(List<String> roles, BooleanSupplier loginRequired) {

	void check(SecurityContext caller) {
		if (this.roles.isEmpty() ? !this.loginRequired.getAsBoolean()
				: this.roles.stream().anyMatch(caller::isUserInRole)) {
			return;
		}
		String problem = (caller.getPrincipal() == null) ? "The request has no login"
				: "The user has none of the roles that may use this endpoint";
		throw new EndpointProblemException(403, problem + (!this.roles.isEmpty()
				? ". Log in as a user who has one of the roles in management.endpoint.cluster.roles."
				: ", and other machines can reach this endpoint. "
						+ "Set management.endpoint.cluster.roles to the roles of your operators, or set management.server.port, "
						+ "and for entries and backups also management.server.address=127.0.0.1. On a development machine, "
						+ "set server.address=127.0.0.1 (not with WebFlux or a proxy). If a gateway or your own security rules "
						+ "already admit only operators, set management.endpoint.cluster.require-login=false."));
	}

}
