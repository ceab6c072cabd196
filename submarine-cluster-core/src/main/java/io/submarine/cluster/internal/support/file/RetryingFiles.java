package io.submarine.cluster.internal.support.file;

import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

import com.google.common.util.concurrent.Uninterruptibles;

/**
 * Opens, creates, renames and deletes files, and waits while another program holds them.
 * <p>
 * On Windows, these operations fail while a virus scanner, an indexer or a backup program
 * has the file open. A directory cannot be renamed or deleted while any file in it is
 * open. Scanners typically open a file right after it has been written, which is exactly
 * when the storage renames it, and a storage failure stops the server. Each operation is
 * therefore retried for five seconds, even if the thread is interrupted.
 * <p>
 * POSIX file systems have no such conflicts, so their failures are reported immediately.
 * Writes and fsyncs are never retried on any file system, because the content of a file
 * is unknown after one of them has failed.
 * <p>
 * On POSIX file systems, only the owner can access what this class creates, because the
 * files contain sessions and secrets. On Windows, they inherit the permissions of their
 * directory.
 */
public final class RetryingFiles {

	private static final long TIMEOUT_MILLIS = 5_000;

	private static final long MAX_PAUSE_MILLIS = 250;

	private RetryingFiles() {
	}

	public static InputStream newInputStream(Path file) throws IOException {
		return open(file, () -> Files.newInputStream(file));
	}

	public static byte[] readAllBytes(Path file) throws IOException {
		return open(file, () -> Files.readAllBytes(file));
	}

	public static String readString(Path file) throws IOException {
		return open(file, () -> Files.readString(file));
	}

	static FileOutputStream newOutputStream(Path file) throws IOException {
		// Unlike a channel, the stream survives an interrupt, but it cannot set
		// permissions.
		openChannel(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE).close();
		return open(file, () -> new FileOutputStream(file.toFile()));
	}

	public static FileChannel openChannel(Path file, OpenOption... options) throws IOException {
		return open(file, () -> FileChannel.open(file, Set.of(options), permissions(file, "rw-------")));
	}

	public static RandomAccessFile openRandomAccess(Path file, String mode) throws IOException {
		return open(file, () -> new RandomAccessFile(file.toFile(), mode));
	}

	private static <T> T open(Path file, Operation<T> operation) throws IOException {
		// Windows always denies opening a directory, so waiting would not help.
		return (!isPosix(file) && Files.isDirectory(file)) ? operation.run() : retry(file, operation);
	}

	/**
	 * Creates an empty file. On Windows, the name of a deleted file can remain reserved
	 * until the last program has closed that file.
	 */
	public static Path createFile(Path file) throws IOException {
		return retry(file, () -> Files.createFile(file, permissions(file, "rw-------")));
	}

	public static Path createDirectories(Path directory) throws IOException {
		return retry(directory, () -> Files.createDirectories(directory, permissions(directory, "rwx------")));
	}

	private static FileAttribute<?>[] permissions(Path path, String permissions) {
		return isPosix(path)
				? new FileAttribute<?>[] {
						PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)) }
				: new FileAttribute<?>[0];
	}

	/**
	 * Atomically renames a file or a directory, and replaces the target if it is a file.
	 * @return the target
	 */
	public static Path rename(Path source, Path target) throws IOException {
		return retry(source,
				() -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
	}

	public static void deleteIfExists(Path file) throws IOException {
		retry(file, () -> Files.deleteIfExists(file));
	}

	/**
	 * Deletes a file, or a directory with all of its content, if it exists. Symbolic
	 * links are not followed.
	 */
	public static void deleteRecursively(Path path) throws IOException {
		if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
			for (Path child : list(path)) {
				deleteRecursively(child);
			}
		}
		deleteIfExists(path);
	}

	static List<Path> list(Path directory) throws IOException {
		try (Stream<Path> children = Files.list(directory)) {
			return children.toList();
		}
	}

	/**
	 * Retries an operation of another library in the same way as the operations of this
	 * class. It must be safe to repeat the operation after a failure.
	 * @param path the file or directory that another program may hold
	 */
	public static <T> T retry(Path path, Operation<T> operation) throws IOException {
		return retry(path, operation, (millis) -> Uninterruptibles.sleepUninterruptibly(millis, TimeUnit.MILLISECONDS));
	}

	static <T> T retry(Path path, Operation<T> operation, LongConsumer sleep) throws IOException {
		long waited = 0;
		while (true) {
			try {
				return operation.run();
			}
			catch (IOException ex) {
				if (isPosix(path) || !mayBeHeld(path, ex)) {
					throw ex;
				}
				if (waited >= TIMEOUT_MILLIS) {
					// An enclosing retry does not repeat a plain IOException.
					throw new IOException(("%s was not accessible for %s seconds (%s). If a virus scanner or "
							+ "another program holds the file, exclude the data directory from that program")
						.formatted(path, TIMEOUT_MILLIS / 1_000, ex), ex);
				}
			}
			long pause = Math.min(waited + 10, MAX_PAUSE_MILLIS);
			sleep.accept(pause);
			waited += pause;
		}
	}

	static boolean isPosix(Path path) {
		return path.getFileSystem().supportedFileAttributeViews().contains("posix");
	}

	/**
	 * Returns whether another program can have caused the failure. The JDK has no
	 * exception type for a sharing violation, and the message depends on the language of
	 * Windows. {@code java.io} reports every failure to open a file as "not found".
	 */
	private static boolean mayBeHeld(Path path, IOException failure) {
		return failure.getClass() == FileSystemException.class || failure instanceof AccessDeniedException
				|| failure instanceof DirectoryNotEmptyException
				|| (failure instanceof FileNotFoundException && !Files.notExists(path));
	}

	/**
	 * An operation on a file or a directory.
	 *
	 * @param <T> the type of the result
	 */
	public interface Operation<T> {

		T run() throws IOException;

	}

}
