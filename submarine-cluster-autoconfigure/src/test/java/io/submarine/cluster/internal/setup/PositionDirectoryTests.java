package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("conditional")
@DisabledOnOs(OS.WINDOWS)
class PositionDirectoryTests {

	@Test
	void atMostOneHundredInstancesShareADirectory(@TempDir Path parent) throws Exception {
		Path positions = parent.resolve("positions");
		ClusterCloser closer = new ClusterCloser();
		try {
			for (int i = 0; i < 100; i++) {
				assertThat(PositionDirectory.claim(positions, false, closer)).isNotNull();
			}
			assertThat(PositionDirectory.claim(positions, false, closer)).isNull();
		}
		finally {
			closer.destroy();
		}
	}

	@Test
	void existingDirectoryIsRestrictedToItsOwnerWithoutFollowingLinks(@TempDir Path parent) throws Exception {
		Path positions = open(Files.createDirectory(parent.resolve("positions")));
		Path file = open(Files.createFile(positions.resolve("listener")));
		Path foreign = open(Files.createFile(parent.resolve("foreign")));
		Files.createSymbolicLink(positions.resolve("link"), foreign);
		ClusterCloser closer = new ClusterCloser();
		assertThat(PositionDirectory.claim(positions, true, closer)).isEqualTo(positions);
		closer.destroy();
		assertThat(List.of(permissions(positions), permissions(file), permissions(foreign)))
			.containsExactly("rwx------", "rwx------", "rwxr-xr-x");
	}

	private static Path open(Path path) throws IOException {
		return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
	}

	private static String permissions(Path path) throws IOException {
		return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
	}

}
