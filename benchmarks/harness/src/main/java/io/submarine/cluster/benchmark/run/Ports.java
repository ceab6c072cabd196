package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Free ports of the loopback address, below the range for outgoing connections. So the
 * port of a killed server is still free when it starts again. The two ports after each
 * are free, too: ZooKeeper and etcd need them.
 */
final class Ports {

	private static final int FIRST = 20_000;

	private static final int END = 32_000;

	private Ports() {
	}

	static List<Integer> free(int count) {
		List<Integer> ports = new ArrayList<>();
		while (ports.size() < count) {
			int port = ThreadLocalRandom.current().nextInt(FIRST, END) / 3 * 3;
			if (!ports.contains(port) && isFree(port) && isFree(port + 1) && isFree(port + 2)) {
				ports.add(port);
			}
		}
		return ports;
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
