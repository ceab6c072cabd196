package io.submarine.cluster.internal.integration.stomp;

import java.util.Set;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.messaging.simp.user.DefaultUserDestinationResolver;
import org.springframework.messaging.simp.user.MultiServerUserRegistry;
import org.springframework.messaging.simp.user.SimpUser;
import org.springframework.messaging.simp.user.SimpUserRegistry;
import org.springframework.web.socket.messaging.DefaultSimpUserRegistry;

/**
 * Replaces Spring's registry of local STOMP users with a registry that can also list the
 * users of other instances.
 * <p>
 * User destinations are still resolved with the local registry. Otherwise, a message for
 * a user would also be delivered to a local connection that has copied the session ID of
 * one of that user's earlier connections to another instance.
 */
final class UserRegistryPostProcessor implements BeanPostProcessor {

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		if (name.equals("userRegistry") && bean instanceof DefaultSimpUserRegistry local) {
			return new ClusterUserRegistry(local);
		}
		if (bean instanceof DefaultUserDestinationResolver resolver
				&& resolver.getClass() == DefaultUserDestinationResolver.class
				&& resolver.getSimpUserRegistry() instanceof ClusterUserRegistry registry) {
			DefaultUserDestinationResolver replacement = new DefaultUserDestinationResolver(registry.local);
			replacement.setUserDestinationPrefix(resolver.getDestinationPrefix());
			replacement.setRemoveLeadingSlash(resolver.isRemoveLeadingSlash());
			return replacement;
		}
		return bean;
	}

	static final class ClusterUserRegistry extends MultiServerUserRegistry {

		final SimpUserRegistry local;

		ClusterUserRegistry(SimpUserRegistry local) {
			super(local);
			this.local = local;
		}

		@Override
		public @Nullable SimpUser getUser(String name) {
			SimpUser user = super.getUser(name);
			return (user != null) ? withLocalPrincipal(user) : null;
		}

		@Override
		public Set<SimpUser> getUsers() {
			return super.getUsers().stream().map(this::withLocalPrincipal).collect(Collectors.toSet());
		}

		/** Spring prefers the user from another instance, who has no principal. */
		private SimpUser withLocalPrincipal(SimpUser user) {
			SimpUser connected = (user.getPrincipal() == null) ? this.local.getUser(user.getName()) : null;
			return (connected != null) ? new SharedUser(user, connected.getPrincipal()) : user;
		}

		/**
		 * Counts a user who is connected to several instances only once.
		 */
		@Override
		public int getUserCount() {
			return getUsers().size();
		}

	}

}
