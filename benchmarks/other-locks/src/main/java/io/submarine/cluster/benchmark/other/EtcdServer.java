package io.submarine.cluster.benchmark.other;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.benchmark.CommandLoop;

/**
 * Runs the program {@code etcd} with its defaults. Arguments: own address, all addresses,
 * data folder. It also uses the port after its own.
 */
public final class EtcdServer {

	/**
	 * Ends etcd when its input ends, that is, with this process, even if it is killed.
	 */
	private static final String SCRIPT = "etcd \"$@\" & read line; kill -9 $!";

	private EtcdServer() {
	}

	public static void main(String[] arguments) throws IOException {
		String self = arguments[0];
		String all = Stream.of(arguments[1].split(","))
			.map((address) -> address + "=" + peerUrl(address))
			.collect(Collectors.joining(","));
		new ProcessBuilder("sh", "-c", SCRIPT, "sh", "--name=" + self, "--data-dir=" + arguments[2],
				"--initial-cluster=" + all, "--listen-client-urls=http://" + self,
				"--advertise-client-urls=http://" + self, "--listen-peer-urls=" + peerUrl(self),
				"--initial-advertise-peer-urls=" + peerUrl(self))
			.redirectErrorStream(true)
			.redirectOutput(ProcessBuilder.Redirect.INHERIT)
			.start();
		CommandLoop.run(Map.of());
	}

	private static String peerUrl(String address) {
		return "http://127.0.0.1:" + (URI.create("//" + address).getPort() + 1);
	}

}
