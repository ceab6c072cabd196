package io.submarine.cluster.internal.check;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Callable;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.SpringBootVersion;
import org.springframework.core.NativeDetector;
import org.springframework.core.io.UrlResource;

/**
 * Checks at startup that the versions of Spring Boot, Netty and Protocol Buffers are
 * supported. The application's dependency management determines these versions. Without
 * this check, an incompatible version would fail later on a background thread, typically
 * with a {@link NoSuchMethodError}. The classes of Netty are looked up as resources,
 * because a single instance does not load them.
 */
public final class SupportedLibraries {

	/**
	 * The required provider of each service for which several jars contain a service
	 * file. A build that merges the jars can keep only one of those files by mistake.
	 */
	static final Map<String, String> PROVIDERS = Map.of("com.alipay.sofa.jraft.rpc.RaftRpcFactory",
			"io.submarine.cluster.internal.transport.raft.PortRpcFactory",
			"com.alipay.sofa.jraft.util.timer.RaftTimerFactory",
			"io.submarine.cluster.internal.server.raft.ElectionTimer$Factory");

	private static final ClassLoader LOADER = SupportedLibraries.class.getClassLoader();

	private static volatile boolean supported;

	private static volatile boolean transportSupported;

	private SupportedLibraries() {
	}

	/**
	 * Checks the libraries that every instance needs. A successful result is cached
	 * because each condition calls this method and the class path does not change.
	 */
	public static void check() {
		if (supported) {
			return;
		}
		if (NativeDetector.inNativeImage()) {
			throw new ClusterStartException("Submarine Cluster does not support GraalVM native images.",
					"Run the application on a JVM.");
		}
		checkBoot(SpringBootVersion.getVersion());
		// Use a lambda instead of a method reference. A method reference would link the
		// class here, outside the error handling in checkProtobuf.
		checkProtobuf(() -> Messages.own());
		JsonLibraryCheck.check(LOADER);
		supported = true;
	}

	/** Checks the libraries that every instance of a server list needs. */
	public static void checkTransport() {
		if (!transportSupported) {
			checkNetty(LOADER);
			checkServiceFiles(LOADER);
			transportSupported = true;
		}
	}

	/**
	 * Checks that JRaft's Protocol Buffers messages work with the protobuf runtime. Only
	 * servers use these messages.
	 */
	public static void checkForServer() {
		RaftEnvironment.filterProtobufWarnings();
		checkProtobuf(RaftEnvironment::parseSampleMessage);
	}

	static void checkBoot(@Nullable String version) {
		if (version != null && !version.startsWith("4.")) {
			throw new ClusterStartException(
					"Submarine Cluster requires Spring Boot 4, but the application uses Spring Boot " + version + ".",
					"Use Spring Boot 4.0, 4.1 or 4.2.");
		}
	}

	static void checkNetty(ClassLoader loader) {
		if (loader.getResource("io/netty/channel/IoHandler.class") == null) {
			throw new ClusterStartException(
					"Submarine Cluster requires Netty 4.2, but the application uses an older version.",
					"Use the version of io.netty:netty-bom that Spring Boot manages.");
		}
	}

	static void checkServiceFiles(ClassLoader loader) {
		PROVIDERS.forEach((service, provider) -> {
			String file = "META-INF/services/" + service;
			if (loader.resources(file).noneMatch((location) -> read(location).contains(provider))) {
				throw new ClusterStartException(
						("Submarine Cluster cannot start because no file %s on the class path lists %s. This usually "
								+ "means that the build has merged all jars into one without merging their service files.")
							.formatted(file, provider),
						"Package the application with Spring Boot's build plugin. Alternatively, configure your plugin "
								+ "to merge the files in META-INF/services, for example with the "
								+ "ServicesResourceTransformer of the Maven Shade Plugin.");
			}
		});
	}

	private static String read(URL file) {
		try {
			return new UrlResource(file).getContentAsString(StandardCharsets.UTF_8);
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Cannot read " + file, ex);
		}
	}

	/**
	 * Checks the protobuf runtime by running code that uses it. Comparing version numbers
	 * is not enough because the compatible versions do not form a contiguous range.
	 */
	static void checkProtobuf(Callable<?> use) {
		try {
			use.call();
		}
		catch (Exception | LinkageError ex) {
			throw new ClusterStartException(
					"Submarine Cluster is not compatible with the version of protobuf-java that the "
							+ "application uses. Cause: " + ex,
					"Use com.google.protobuf:protobuf-java 3.25.5, 3.25.8, or 4.32.1 or later. Do not use "
							+ "protobuf-javalite.",
					ex);
		}
	}

	/**
	 * Serializes and parses sample messages. This code is in a separate class because it
	 * may fail to link against an incompatible protobuf runtime.
	 */
	private static final class Messages {

		static Object own() throws Exception {
			return Command.parseFrom(Command.newBuilder().setPut(Put.newBuilder().setKey("k")).build().toByteArray());
		}

	}

}
