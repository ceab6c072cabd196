package io.submarine.cluster.internal.support.file;

import java.io.FileOutputStream;
import java.io.IOException;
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
			fsync(temporary);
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
		boolean folder = Files.isDirectory(path);
		try (FileSync sync = folder ? new FileSync(path, StandardOpenOption.READ) : new FileSync(path)) {
			sync.fsync();
		}
		catch (AccessDeniedException ex) {
			if (!folder || RetryingFiles.isPosix(path)) {
				throw ex;
			}
		}
	}

	/**
	 * Fsyncs all ancestors of a directory. Without this step, a power failure can remove
	 * a new directory together with all the files that were fsynced in it. Any ancestor
	 * may be new, because the directories may have been created by another component or
	 * by a process that was then killed.
	 * @param directory an existing directory
	 * @throws IOException if the directory does not exist or may not be durable
	 */
	public static void fsyncAncestors(Path directory) throws IOException {
		for (Path parent = directory.toRealPath().getParent(); parent != null; parent = parent.getParent()) {
			try {
				fsync(parent);
			}
			catch (IOException ex) {
				// An ancestor that this process cannot use, or that belongs to another
				// file system, such as the image of a container, has no new entry of
				// ours.
				if (Files.isReadable(parent) && Files.isWritable(parent)
						&& Files.getFileStore(parent).equals(Files.getFileStore(directory))) {
					throw ex;
				}
			}
		}
	}

	/**
	 * Deletes a file if it exists, so that a power failure cannot bring the file back.
	 * @param file the file to delete
	 * @throws IOException if the deletion fails or may not be durable
	 */
	public static void delete(Path file) throws IOException {
		if (Files.exists(file)) {
			RetryingFiles.deleteIfExists(file);
			fsync(file.resolveSibling("."));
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
