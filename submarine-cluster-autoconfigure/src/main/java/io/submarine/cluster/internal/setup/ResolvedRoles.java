package io.submarine.cluster.internal.setup;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.ServerAddresses;

import org.springframework.core.env.Environment;

/**
 * Caches the resolved roles. Several conditions and beans request the role. They must all
 * get the same result even if DNS records change in between, and startup should wait only
 * once for a host name to resolve.
 */
final class ResolvedRoles {

	private static final Map<Environment, Map<List<?>, ProcessRole>> ROLES = Collections
		.synchronizedMap(new WeakHashMap<>());

	private ResolvedRoles() {
	}

	static ProcessRole get(ClusterName name, Environment environment, ClusterProperties properties,
			Supplier<ProcessRole> resolver) {
		List<?> inputs = Arrays.asList(name, ServerAddresses.list(environment, name.addressProperty()),
				properties.role(), properties.self(), properties.dataDir(), properties.bindAddress());
		return ROLES.computeIfAbsent(environment, (key) -> new ConcurrentHashMap<>())
			.computeIfAbsent(inputs, (key) -> resolver.get());
	}

}
