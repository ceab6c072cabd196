package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.submarine.cluster.internal.server.ServerStartException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

/** Tests that a server learns when it cannot write a file that its safety depends on. */
class SafetyMarkerTests {

	@Test
	void lockTrustThatCannotBeStoredFailsUntilItIsStored(@TempDir Path root) throws IOException {
		Path directory = root.resolve("data");
		LockTrustFile file = new LockTrustFile(directory);
		assertThatIOException().isThrownBy(() -> file.store(9_000));
		Files.createDirectory(directory);
		file.store(9_000);
		assertThat(new LockTrustFile(directory).millisAtStart()).isEqualTo(9_000);
	}

	@Test
	void knownDataThatCannotBeStoredFails(@TempDir Path root) throws IOException {
		Path notADirectory = Files.createFile(root.resolve("data"));
		assertThatExceptionOfType(ServerStartException.class).isThrownBy(() -> KnownData.remember(notADirectory))
			.withMessageContaining("the file 'known-data' cannot be written");
	}

}
