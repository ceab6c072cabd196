package io.submarine.cluster.internal.support.file;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.submarine.cluster.testing.FoldersThatAreNoFiles;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

class RetryingFilesTests {

	@TempDir
	private Path directory;

	private Path onWindows;

	private long slept;

	@BeforeEach
	void imitateWindows() {
		this.onWindows = FoldersThatAreNoFiles.at(this.directory);
	}

	@ParameterizedTest
	@MethodSource
	void operationSucceedsSoonAfterTheFileIsReleased(IOException failure) throws IOException {
		assertThat(failFor(3_000, this.onWindows, failure)).isEqualTo("done");
		assertThat(this.slept).isBetween(3_000L, 3_250L);
	}

	static Stream<IOException> operationSucceedsSoonAfterTheFileIsReleased() {
		return Stream.of(new FileSystemException("file"), new AccessDeniedException("file"),
				new DirectoryNotEmptyException("file"), new FileNotFoundException("file"));
	}

	@ParameterizedTest
	@MethodSource
	void otherFailuresAreReportedImmediately(IOException failure) {
		assertThatIOException().isThrownBy(() -> failFor(1, this.onWindows.resolve("missing"), failure))
			.isSameAs(failure);
	}

	static Stream<IOException> otherFailuresAreReportedImmediately() {
		return Stream.of(new NoSuchFileException("file"), new FileNotFoundException("file"),
				new FileAlreadyExistsException("file"), new IOException("fsync failed"));
	}

	@Test
	void failureOnAPosixFileSystemIsReportedImmediately() throws IOException {
		IOException failure = new AccessDeniedException("file");
		try (FileSystem posix = FileSystems.newFileSystem(this.directory.resolve("posix.zip"),
				Map.of("create", true, "enablePosixFileAttributes", true))) {
			assertThatIOException().isThrownBy(() -> failFor(1, posix.getPath("file"), failure)).isSameAs(failure);
		}
	}

	@Test
	void nestedRetriesGiveUpAfterFiveSecondsAndNameTheLikelyCause() {
		IOException failure = new AccessDeniedException("file");
		assertThatIOException().isThrownBy(
				() -> RetryingFiles.retry(this.onWindows, () -> failFor(60_000, this.onWindows, failure), this::sleep))
			.withMessageContainingAll(this.directory.toString(), "virus scanner")
			.withCause(failure);
		assertThat(this.slept).isBetween(5_000L, 5_250L);
	}

	@Test
	void interruptIsPreservedAndDoesNotAbortTheOperation() throws IOException {
		Thread.currentThread().interrupt();
		AtomicInteger attempts = new AtomicInteger();
		assertThat(RetryingFiles.retry(this.onWindows, () -> {
			if (attempts.incrementAndGet() == 1) {
				throw new AccessDeniedException("file");
			}
			return "done";
		})).isEqualTo("done");
		assertThat(Thread.interrupted()).isTrue();
	}

	@Test
	void openingADirectoryIsNotRetried() {
		assertThatIOException().isThrownBy(() -> RetryingFiles.openChannel(this.onWindows).close())
			.isInstanceOf(AccessDeniedException.class);
	}

	private String failFor(long millis, Path path, IOException failure) throws IOException {
		return RetryingFiles.retry(path, () -> {
			if (this.slept < millis) {
				throw failure;
			}
			return "done";
		}, this::sleep);
	}

	private void sleep(long millis) {
		this.slept += millis;
	}

}
