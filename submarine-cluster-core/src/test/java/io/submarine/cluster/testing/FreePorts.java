package io.submarine.cluster.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.ServerAddress;

/**
 * Free ports of the loopback address, below those that systems give to outgoing
 * connections: else one of those, of any test that runs meanwhile, could take a port
 * before its server does.
 */
public final class FreePorts {

	private static final int COUNT = 1_500;

	/** JVMs that test side by side have a number and a range each. */
	private static final int FIRST = 20_000 + Integer.getInteger("tests.fork", 0) % 8 * COUNT;

	private static final AtomicInteger tried = new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

	private FreePorts() {
	}

	/**
	 * Finds a port.
	 * @return a port that was free just now
	 */
	public static int next() {
		return next(1).get(0);
	}

	/**
	 * Finds ports.
	 * @param count how many
	 * @return different ports that were free just now
	 */
	public static List<Integer> next(int count) {
		List<Integer> ports = new ArrayList<>();
		while (ports.size() < count) {
			int port = FIRST + tried.getAndIncrement() % COUNT;
			if (isFree(port)) {
				ports.add(port);
			}
		}
		return ports;
	}

	/**
	 * Finds addresses.
	 * @param count how many
	 * @return different addresses, at ports that were free just now
	 */
	public static List<ServerAddress> addresses(int count) {
		return next(count).stream().map((port) -> new ServerAddress("127.0.0.1", port)).toList();
	}

	private static boolean isFree(int port) {
		try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
			return socket.isBound();
		}
		catch (IOException ex) {
			return false;
		}
	}

}
