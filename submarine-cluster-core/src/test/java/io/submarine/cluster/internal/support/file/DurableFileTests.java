package io.submarine.cluster.internal.support.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.submarine.cluster.testing.FoldersThatAreNoFiles;
import io.submarine.cluster.testing.UnsyncableDirectory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("conditional")
@DisabledOnOs(OS.WINDOWS)
class DurableFileTests {

	@TempDir
	private Path directory;

	@Test
	void writeFailsIfTheDirectoryCannotBeSynced() throws IOException {
		Path file = UnsyncableDirectory.at(this.directory).resolve("file");
		assertThatExceptionOfType(AccessDeniedException.class).isThrownBy(() -> DurableFile.write(file, new byte[1]));
	}

	@Test
	void failedSyncOfAWritableAncestorIsReported() throws IOException {
		Path child = Files.createDirectory(UnsyncableDirectory.at(this.directory).resolve("child"));
		assertThatExceptionOfType(AccessDeniedException.class).isThrownBy(() -> DurableFile.fsyncAncestors(child));
	}

	@Test
	void writeSucceedsOnAPlatformThatCannotSyncDirectories() throws IOException {
		DurableFile.write(FoldersThatAreNoFiles.at(this.directory).resolve("file"), new byte[] { 'a' });
		assertThat(this.directory.resolve("file")).hasContent("a");
	}

}
