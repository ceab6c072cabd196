package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One of the systems that are compared.
 *
 * @param name its name in reports
 * @param module the folder of its module, built
 * @param serverMain the main class of its servers: arguments self, all, folder
 * @param clientMain the main class of its client: argument all
 * @param options further options of its JVMs
 */
record SystemUnderTest(String name, Path module, String serverMain, String clientMain, List<String> options) {

	/** The same for all systems and processes. */
	private static final List<String> JVM_OPTIONS = List.of("-Xms256m", "-Xmx1g", "-XX:+ExitOnOutOfMemoryError",
			"-Dcom.google.protobuf.use_unsafe_pre22_gencode=true", "-Dsofa.middleware.log.disable=true");

	/** A system by its name, or the product of another checkout by its folder. */
	static SystemUnderTest named(String name, Path benchmarks) {
		String base = "io.submarine.cluster.benchmark.plain.";
		return switch (name) {
			// With values of 16 KiB, a server of plain JRaft has run out of 1 GiB.
			case "jraft" -> new SystemUnderTest(name, benchmarks.resolve("plain-jraft"), base + "PlainServer",
					base + "PlainClient", List.of("-Xmx4g"));
			case "zookeeper" -> new SystemUnderTest(name, benchmarks.resolve("etcd-zookeeper"),
					"io.submarine.cluster.benchmark.other.ZooKeeperServer",
					"io.submarine.cluster.benchmark.other.ZooKeeperClient", List.of());
			case "product" -> product(benchmarks, name);
			default -> otherCheckout(Path.of(name).toAbsolutePath().normalize());
		};
	}

	private static SystemUnderTest otherCheckout(Path folder) {
		if (!Files.exists(folder.resolve("benchmarks/product/target/class-path.txt"))) {
			throw new IllegalArgumentException(
					"%s is neither a system nor a checkout in which 'mvn -Pbenchmarks compile' has run; see benchmarks/README.md"
						.formatted(folder));
		}
		return product(folder.resolve("benchmarks"), folder.getFileName().toString());
	}

	private static SystemUnderTest product(Path benchmarks, String name) {
		String base = "io.submarine.cluster.benchmark.product.";
		return new SystemUnderTest(name, benchmarks.resolve("product"), base + "ProductServer", base + "ProductClient",
				List.of());
	}

	/** The product, with a client that counts changes of members. */
	static SystemUnderTest observedProduct(Path benchmarks) {
		String base = "io.submarine.cluster.benchmark.product.";
		return new SystemUnderTest("product", benchmarks.resolve("product"), base + "ProductServer",
				base + "MemberObserver", List.of());
	}

	List<String> command(String main, List<String> arguments) throws IOException {
		String dependencies = Files.readString(this.module.resolve("target/class-path.txt")).strip();
		// This harness comes first, so that another checkout is measured by the same
		// code.
		Path harness = Path.of(URI.create(getClass().getProtectionDomain().getCodeSource().getLocation().toString()));
		return Stream
			.of(Stream.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()), JVM_OPTIONS.stream(),
					this.options.stream(),
					Stream.of("-cp", harness + ":" + this.module.resolve("target/classes") + ":" + dependencies, main),
					arguments.stream())
			.flatMap((words) -> words)
			.collect(Collectors.toList());
	}

}
