package io.submarine.cluster.benchmark.server;

import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;

import io.submarine.cluster.benchmark.CommandLoop;

/**
 * Runs a program such as etcd, and kills the program when this process ends, even if this
 * process is killed. The arguments are the command line.
 */
public final class NativeServer {

	private static final String SCRIPT = "\"$@\" & read line; kill -9 $!";

	private NativeServer() {
	}

	public static void main(String[] arguments) throws IOException {
		Process shell = new ProcessBuilder(
				Stream.concat(Stream.of("sh", "-c", SCRIPT, "sh"), Stream.of(arguments)).toList())
			.redirectErrorStream(true)
			.redirectOutput(ProcessBuilder.Redirect.INHERIT)
			.start();
		try {
			CommandLoop.run(Map.of());
		}
		finally {
			shell.getOutputStream().close();
		}
	}

}
