package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Makes ZooKeeper use TLS, both between its servers and for its clients. */
final class ZooKeeperTls {

	/** Protects nothing, because only one run uses the certificate, on loopback. */
	private static final String PASSWORD = "benchmark";

	private ZooKeeperTls() {
	}

	/**
	 * Creates one certificate in a directory, which all processes present and trust.
	 * @return the options for the JVMs of the servers and the clients
	 */
	static List<String> jvmOptions(Path folder) throws IOException {
		Path directory = Files.createTempDirectory(folder, "tls");
		Path keys = directory.resolve("keys.p12");
		String certificate = directory.resolve("certificate.der").toString();
		Path trusted = directory.resolve("trusted.p12");
		keytool(keys, "-genkeypair", "-keyalg", "EC", "-dname", "CN=localhost", "-ext", "san=ip:127.0.0.1");
		keytool(keys, "-exportcert", "-file", certificate);
		keytool(trusted, "-importcert", "-noprompt", "-file", certificate);
		List<String> options = new ArrayList<>(List.of("-Dzookeeper.client.secure=true",
				"-Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty",
				"-Dzookeeper.serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory"));
		for (String name : List.of("keyStore", "trustStore", "quorum.keyStore", "quorum.trustStore")) {
			options.add("-Dzookeeper.ssl.%s.location=%s".formatted(name, name.endsWith("keyStore") ? keys : trusted));
			options.add("-Dzookeeper.ssl.%s.password=%s".formatted(name, PASSWORD));
		}
		return options;
	}

	private static void keytool(Path store, String... arguments) throws IOException {
		List<String> command = new ArrayList<>(
				List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
		command.addAll(List.of(arguments));
		command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
		Path log = store.resolveSibling("keytool.log");
		Process keytool = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
		if (keytool.onExit().join().exitValue() != 0) {
			throw new IOException("'keytool %s' has failed; see %s".formatted(arguments[0], log));
		}
	}

}
