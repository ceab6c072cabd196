package io.submarine.cluster.internal.integration.stomp;

import java.security.Principal;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import org.springframework.messaging.simp.user.SimpSession;
import org.springframework.messaging.simp.user.SimpUser;

/**
 * A user who is connected to this instance and to another one. Like Spring's users, it
 * equals every user with the same name.
 *
 * @param remote the user from another instance, who finds the sessions on all instances
 * @param principal the principal of the local connection
 */
record SharedUser(SimpUser remote, @Nullable Principal principal) implements SimpUser {

	@Override
	public String getName() {
		return this.remote.getName();
	}

	@Override
	public @Nullable Principal getPrincipal() {
		return this.principal;
	}

	@Override
	public boolean hasSessions() {
		return this.remote.hasSessions();
	}

	@Override
	public @Nullable SimpSession getSession(String id) {
		return this.remote.getSession(id);
	}

	@Override
	public Set<SimpSession> getSessions() {
		return this.remote.getSessions();
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof SimpUser user && getName().equals(user.getName());
	}

	@Override
	public int hashCode() {
		return getName().hashCode();
	}

}
