package io.submarine.cluster.internal.file;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Writes small files as a whole and fsyncs them, also on a thread that is interrupted.
 */
public final class DurableFile {

	private static final String TEMPORARY = ".tmp";

	private DurableFile() {
	}

	/**
	 * Replaces a file's content. After a crash at any time the file has the old or the
	 * new content.
	 * @param file the file
	 * @param content its new content
	 * @throws IOException if the new content may not be on disk
	 */
	public static void write(Path file, byte[] content) throws IOException {
		Path temporary = file.resolveSibling(file.getFileName() + TEMPORARY);
		try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
			out.write(content);
			out.getFD().sync();
		}
		Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
		fsync(file.resolveSibling("."));
	}

	/**
	 * Fsyncs a file, or the entries of a folder. Windows cannot open a folder: there its
	 * entries depend on the journal of the file system.
	 * @param path the file or folder
	 * @throws IOException if the file or folder may not be on disk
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

	/** Returns false if an interrupt has closed the channel. */
	private static boolean tryFsync(Path path) throws IOException {
		boolean folder = Files.isDirectory(path);
		// On Windows, fsync has no effect on a file that is opened for reading.
		try (FileChannel channel = FileChannel.open(path,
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
	 * Deletes the temporary file that a crash during {@link #write} has left.
	 * @param file the file that was written
	 * @throws IOException if the temporary file could not be deleted
	 */
	public static void deleteTemporary(Path file) throws IOException {
		Files.deleteIfExists(file.resolveSibling(file.getFileName() + TEMPORARY));
	}

}
