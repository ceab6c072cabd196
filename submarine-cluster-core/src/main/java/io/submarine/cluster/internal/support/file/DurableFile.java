package io.submarine.cluster.internal.support.file;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Utilities for writing small files atomically and for fsyncing files. The operations
 * complete even if the calling thread is interrupted.
 */
public final class DurableFile {

	private static final String TEMPORARY = ".tmp";

	private DurableFile() {
	}

	/**
	 * Atomically replaces the content of a file. After a crash at any point, the file
	 * holds either the old or the new content.
	 * @param file the file to write
	 * @param content the new content
	 * @throws IOException if writing fails, in which case the new content may not be
	 * durable
	 */
	public static void write(Path file, byte[] content) throws IOException {
		Path temporary = file.resolveSibling(file.getFileName() + TEMPORARY);
		try (FileOutputStream out = RetryingFiles.newOutputStream(temporary)) {
			out.write(content);
			out.getFD().sync();
		}
		RetryingFiles.rename(temporary, file);
		fsync(file.resolveSibling("."));
	}

	/**
	 * Fsyncs a file or a directory. Windows does not allow opening a directory, so on
	 * Windows the durability of directory entries depends on the file system's journal.
	 * @param path the file or directory
	 * @throws IOException if the fsync fails, in which case the file or directory may not
	 * be durable
	 */
	public static void fsync(Path path) throws IOException {
		boolean interrupted = false;
		try {
			while (!tryFsync(path)) {
				interrupted |= Thread.interrupted();
			}
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	/**
	 * Attempts the fsync once. Returns {@code false} if an interrupt closed the channel,
	 * in which case the caller must retry.
	 */
	private static boolean tryFsync(Path path) throws IOException {
		boolean folder = Files.isDirectory(path);
		// Open files for writing, because on Windows fsync has no effect on a file that
		// is opened read-only.
		try (FileChannel channel = RetryingFiles.openChannel(path,
				folder ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
			channel.force(true);
			return true;
		}
		catch (ClosedByInterruptException ex) {
			return false;
		}
		catch (AccessDeniedException ex) {
			if (folder) {
				return true;
			}
			throw ex;
		}
	}

	/**
	 * Deletes the temporary file that a crash during {@link #write} may have left behind.
	 * @param file the file that was being written
	 * @throws IOException if the temporary file could not be deleted
	 */
	public static void deleteTemporary(Path file) throws IOException {
		RetryingFiles.deleteIfExists(file.resolveSibling(file.getFileName() + TEMPORARY));
	}

}
