package io.submarine.cluster.internal.test;

import io.submarine.cluster.internal.security.ConnectionSecurity;

import org.springframework.beans.factory.BeanFactory;

/**
 * Decorates the component that sets up every socket of a server list. This hook is not
 * part of {@link TestHooks}, because its signature needs the Raft module.
 */
public interface SocketHooks {

	static SocketHooks of(BeanFactory beans) {
		return beans.getBeanProvider(SocketHooks.class).getIfAvailable(() -> (security) -> security);
	}

	ConnectionSecurity decorate(ConnectionSecurity security);

}
