package io.submarine.cluster.testing;

import java.util.List;

import io.submarine.cluster.ServerAddress;

/** Creates addresses for the servers of a test. */
public final class Addresses {

	private Addresses() {
	}

	/**
	 * Returns loopback addresses whose ports come from {@link FreePorts}.
	 * @param count the number of addresses
	 * @return distinct addresses
	 */
	public static List<ServerAddress> onLoopback(int count) {
		return FreePorts.next(count).stream().map((port) -> new ServerAddress("127.0.0.1", port)).toList();
	}

}
