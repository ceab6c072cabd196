package io.submarine.cluster.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds free ports on the loopback address. This class is thread-safe.
 * <p>
 * All ports are below the range that operating systems use for outgoing connections.
 * Otherwise, any connection could occupy a port before its server binds it, or while a
 * killed server restarts. Test JVMs that run in parallel use separate ranges, which the
 * system property {@code tests.fork} selects. Within a JVM, a port is returned again only
 * after the whole range has been used.
 */
public final class FreePorts {

	private static final int RANGE_SIZE = 1_500;

	private static final int FIRST = 20_000 + Integer.getInteger("tests.fork", 0) % 8 * RANGE_SIZE;

	private static int offset = ThreadLocalRandom.current().nextInt(RANGE_SIZE);

	private FreePorts() {
	}

	/**
	 * Finds one port.
	 * @return a port that is currently free
	 * @throws IllegalStateException if the range of this JVM contains no free port
	 */
	public static int next() {
		return nextConsecutive(1);
	}

	/**
	 * Finds several ports.
	 * @param count the number of ports
	 * @return distinct ports that are currently free
	 * @throws IllegalStateException if the range of this JVM contains no free port
	 */
	public static List<Integer> next(int count) {
		return Stream.generate(FreePorts::next).limit(count).toList();
	}

	/**
	 * Finds consecutive ports, for a program that derives further ports from its own.
	 * @param count the number of ports
	 * @return the lowest of the ports, all of which are currently free
	 * @throws IllegalStateException if the range of this JVM contains no such ports
	 */
	public static synchronized int nextConsecutive(int count) {
		for (int attempt = 0; attempt < RANGE_SIZE; attempt++) {
			if (offset + count > RANGE_SIZE) {
				offset = 0;
			}
			int port = FIRST + offset;
			offset += count;
			if (IntStream.range(port, port + count).allMatch(FreePorts::isFree)) {
				return port;
			}
		}
		throw new IllegalStateException("Cannot find " + count + " consecutive free ports between " + FIRST + " and "
				+ (FIRST + RANGE_SIZE - 1) + " on the loopback address.");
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
