package io.submarine.cluster.internal.database;

import java.util.Map;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * Keeps instances connected when their machine changes its IP address, as a laptop does
 * on another network. An instance keeps the address that it has registered, and tells the
 * other instances where to connect instead. The methods are called on the thread that
 * renews the lease, and must not block.
 */
public interface Routes {

	/**
	 * Returns where this instance can be reached if its machine has lost the registered
	 * address, and otherwise {@code null}.
	 */
	@Nullable ServerAddress movedTo();

	/**
	 * Replaces the current addresses of all instances that have moved.
	 * @param moved the current addresses, keyed by the registered addresses
	 */
	void redirect(Map<ServerAddress, ServerAddress> moved);

}
