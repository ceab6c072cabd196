package io.submarine.cluster.internal.support.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Fsyncs one file, regardless of how the file was written. Every fsync of the library
 * goes through this class and therefore through the file system of the path, so tests can
 * observe all fsyncs on a simulated disk. An fsync completes even if the calling thread
 * is interrupted. This class is not thread-safe.
 */
public final class FileSync implements Closeable {

	private final Path path;

	private final OpenOption mode;

	private FileChannel channel;

	/**
	 * Opens an existing file. The file is opened for writing, because on Windows fsync
	 * has no effect on a file that is opened read-only.
	 */
	public FileSync(Path file) throws IOException {
		this(file, StandardOpenOption.WRITE);
	}

	FileSync(Path path, OpenOption mode) throws IOException {
		this.path = path;
		this.mode = mode;
		this.channel = RetryingFiles.openChannel(path, mode);
	}

	/**
	 * Makes the content and the metadata of the file durable, but not its name.
	 */
	public void fsync() throws IOException {
		force(true);
	}

	/**
	 * Makes only the content of the file durable, which is faster than {@link #fsync}.
	 */
	public void fsyncContent() throws IOException {
		force(false);
	}

	private void force(boolean metadata) throws IOException {
		boolean interrupted = false;
		try {
			while (true) {
				try {
					this.channel.force(metadata);
					return;
				}
				catch (ClosedByInterruptException ex) {
					interrupted |= Thread.interrupted();
					this.channel = RetryingFiles.openChannel(this.path, this.mode);
				}
			}
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	@Override
	public void close() throws IOException {
		this.channel.close();
	}

}
