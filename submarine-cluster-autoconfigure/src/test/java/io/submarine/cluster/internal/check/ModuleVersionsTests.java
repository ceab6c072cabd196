package io.submarine.cluster.internal.check;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Tests the comparison of the versions. {@code MixedVersionsTests} in the integration
 * tests starts an application with the real jars.
 */
class ModuleVersionsTests {

	@TempDir
	private Path directory;

	private final List<URL> classPath = new ArrayList<>();

	@Test
	void equalVersionsAreAccepted() throws IOException {
		add("core", "0.1.0");
		add("autoconfigure", "0.1.0");
		assertThatNoException().isThrownBy(this::check);
	}

	@Test
	void moduleWithoutAVersionIsAccepted() throws IOException {
		add("core", "0.1.0");
		assertThatNoException().isThrownBy(this::check);
	}

	@Test
	void differentVersionsAreRejected() throws IOException {
		add("core", "0.1.0");
		add("autoconfigure", "0.1.1");
		assertThatExceptionOfType(ModuleVersions.MismatchException.class).isThrownBy(this::check)
			.withMessageContaining("submarine-cluster-core 0.1.0 and submarine-cluster-autoconfigure 0.1.1");
	}

	@Test
	void raftModuleOfAnotherVersionIsRejected() throws IOException {
		add("core", "0.1.0");
		add("autoconfigure", "0.1.0");
		add("raft", "0.1.1");
		assertThatExceptionOfType(ModuleVersions.MismatchException.class).isThrownBy(this::check)
			.withMessageContaining("submarine-cluster-core 0.1.0 and submarine-cluster-raft 0.1.1");
	}

	@Test
	void twoVersionsOfBothModulesAreRejected() throws IOException {
		add("core", "0.1.0");
		add("autoconfigure", "0.2.0");
		add("core", "0.2.0");
		add("autoconfigure", "0.1.0");
		assertThatExceptionOfType(ModuleVersions.MismatchException.class).isThrownBy(this::check)
			.withMessageContaining("submarine-cluster-core 0.1.0, 0.2.0");
	}

	private void add(String module, String version) throws IOException {
		Path root = this.directory.resolve(module + "-" + version);
		Path descriptors = Files
			.createDirectories(root.resolve("META-INF/maven/io.submarine/submarine-cluster-" + module));
		Files.writeString(descriptors.resolve("pom.properties"), "version=" + version);
		this.classPath.add(root.toUri().toURL());
	}

	private void check() throws IOException {
		try (URLClassLoader loader = new URLClassLoader(this.classPath.toArray(URL[]::new), null)) {
			ModuleVersions.check(loader);
		}
	}

}
