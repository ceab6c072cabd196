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
			default -> otherCheckout(checkout(name, "product"));
		};
	}

	/**
	 * Returns the folder of another checkout.
	 * @throws IllegalArgumentException unless the given module has been built there, with
	 * the library of that checkout
	 */
	static Path checkout(String name, String module) {
		Path folder = Path.of(name).toAbsolutePath().normalize();
		String problem = "%s is not a checkout in which 'mvn -Pbenchmarks compile' has run.".formatted(folder);
		try {
			// The class path of a copied checkout still names the original's library.
			if (!dependencies(folder.resolve("benchmarks").resolve(module))
				.contains(folder.toRealPath().resolve("submarine-cluster-core").toString())) {
				throw new IllegalArgumentException(problem);
			}
			return folder;
		}
		catch (IOException ex) {
			throw new IllegalArgumentException(problem, ex);
		}
	}

	private static String dependencies(Path module) throws IOException {
		return Files.readString(module.resolve("target/class-path.txt")).strip();
	}

	private static SystemUnderTest otherCheckout(Path folder) {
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

	boolean isProduct() {
		return this.module.endsWith("product");
	}

	List<String> command(String main, List<String> arguments) throws IOException {
		return command(main, arguments, this.module);
	}

	/**
	 * Returns a command that runs this module's classes.
	 * @param libraries the module whose dependencies they get
	 */
	List<String> command(String main, List<String> arguments, Path libraries) throws IOException {
		String dependencies = dependencies(libraries);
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
