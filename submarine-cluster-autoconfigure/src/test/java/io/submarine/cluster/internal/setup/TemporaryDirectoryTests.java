package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class TemporaryDirectoryTests {

	@Test
	void onlyTheDirectoryOfAKilledProcessIsDeletedByTheNextProcess(@TempDir Path parent) throws IOException {
		Path unrelated = Files.createDirectory(parent.resolve("submarine-cluster-sources"));
		try (TemporaryDirectory running = TemporaryDirectory.create(parent)) {
			Path killed = parent.resolve("submarine-cluster-1");
			Files.createDirectories(killed.resolve(running.path().getFileName()).resolve("log"));
			try (TemporaryDirectory next = TemporaryDirectory.create(parent)) {
				assertThat(killed).doesNotExist();
				assertThat(running.path()).isDirectory().isNotEqualTo(next.path());
			}
		}
		assertThat(parent.toFile().listFiles()).containsExactly(unrelated.toFile());
	}

}
