package io.submarine.cluster.autoconfigure;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import io.submarine.cluster.internal.node.ClusterStartException;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.SpringBootVersion;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;

/**
 * The dependency management of the application chooses the versions of our libraries. One
 * that does not fit would fail later, in a thread of the engine, with a missing method.
 */
final class SupportedLibraries {

	private static final int OLDEST_GRPC = 75;

	private static final Map<String, String> GRPC_MODULES = Map.of("grpc-api", "io.grpc.Status", "grpc-core",
			"io.grpc.internal.GrpcUtil", "grpc-netty", "io.grpc.netty.NegotiationType");

	private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+).*");

	private static final ClassLoader LOADER = SupportedLibraries.class.getClassLoader();

	private static volatile boolean supported;

	private SupportedLibraries() {
	}

	/** Checks once: each condition calls this, and the libraries do not change. */
	static void check() {
		if (supported) {
			return;
		}
		if (NativeDetector.inNativeImage()) {
			throw new ClusterStartException("Submarine Cluster does not run in a native image",
					"Run the application on a JVM.");
		}
		checkBoot(SpringBootVersion.getVersion());
		checkNetty(LOADER);
		checkGrpc(grpcVersions());
		// Not a method reference, which would link the class here.
		checkProtobuf(() -> Messages.own());
		supported = true;
	}

	/** Only servers use the messages of JRaft. */
	static void checkForServer() {
		RaftEnvironment.filterProtobufWarnings();
		checkProtobuf(() -> Messages.ofJRaft());
	}

	static void checkBoot(@Nullable String version) {
		if (version != null && !version.startsWith("4.")) {
			throw new ClusterStartException("Submarine Cluster needs Spring Boot 4, but the application has " + version,
					"Use Spring Boot 4.0, 4.1 or 4.2.");
		}
	}

	static void checkNetty(ClassLoader loader) {
		if (!ClassUtils.isPresent("io.netty.channel.IoHandler", loader)) {
			throw new ClusterStartException(
					"Submarine Cluster needs Netty 4.2, but the application has an older version",
					"Use the version of io.netty:netty-bom that Spring Boot manages.");
		}
	}

	/**
	 * Empty if the modules were repackaged into one jar, whose manifest is not theirs.
	 */
	static Map<String, String> grpcVersions() {
		Map<String, String> versions = new TreeMap<>();
		Set<String> jars = new HashSet<>();
		GRPC_MODULES.forEach((module, className) -> {
			try {
				Class<?> type = Class.forName(className, false, LOADER);
				jars.add(String.valueOf(type.getProtectionDomain().getCodeSource()));
				String version = type.getPackage().getImplementationVersion();
				if (version != null) {
					versions.put(module, version);
				}
			}
			catch (ClassNotFoundException | LinkageError ex) {
				jars.add(module);
				versions.put(module, "missing");
			}
		});
		return (jars.size() > 1) ? versions : Map.of();
	}

	/** The modules of gRPC use internal classes of each other. */
	static void checkGrpc(Map<String, String> versions) {
		int[] minors = versions.values()
			.stream()
			.map(VERSION::matcher)
			.mapToInt(SupportedLibraries::minor)
			.distinct()
			.toArray();
		if (minors.length > 1 || (minors.length == 1 && minors[0] < OLDEST_GRPC)) {
			throw new ClusterStartException(
					"Submarine Cluster needs all modules of gRPC in the same version, 1.%s or newer, but the application has %s"
						.formatted(OLDEST_GRPC, versions),
					"Import one version of io.grpc:grpc-bom in the dependency management of the application.");
		}
	}

	private static int minor(Matcher version) {
		return (version.matches() && version.group(1).equals("1")) ? Integer.parseInt(version.group(2)) : 0;
	}

	/** Tries it, because the versions that work are no range. */
	static void checkProtobuf(Callable<?> use) {
		try {
			use.call();
		}
		catch (Exception | LinkageError ex) {
			throw new ClusterStartException(
					"Submarine Cluster does not work with the protobuf-java of the application: " + ex,
					"Use com.google.protobuf:protobuf-java 3.25.5, 3.25.8, or 4.32.1 or newer, and not protobuf-javalite.",
					ex);
		}
	}

	/** A class of its own, because it may fail to link. */
	private static final class Messages {

		static Object own() throws Exception {
			return Command.parseFrom(Command.newBuilder().setPut(Put.newBuilder().setKey("k")).build().toByteArray());
		}

		static Object ofJRaft() throws Exception {
			return PingRequest.parseFrom(PingRequest.newBuilder().setSendTimestamp(1).build().toByteArray());
		}

	}

}
