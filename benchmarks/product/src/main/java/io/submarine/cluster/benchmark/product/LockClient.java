package io.submarine.cluster.benchmark.product;

import java.time.Duration;

import io.submarine.cluster.benchmark.client.LockProgram;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.lock.ClusterLocks;

/** A client process that takes locks. */
public final class LockClient {

	private LockClient() {
	}

	/**
	 * Starts a client of the given servers.
	 * @param arguments the addresses of all servers
	 */
	public static void main(String[] arguments) {
		String name = "client-" + ProcessHandle.current().pid();
		ClusterLocks locks = new TicketLocks(ProductClient.start(name, ProductClient.addresses(arguments[0])),
				() -> name, LockProgram.Locks.SESSION, Duration.ofSeconds(30), (event) -> {
				});
		LockProgram.run(locks::acquire);
	}

}
