package io.submarine.cluster.internal.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The file system operations that the Raft log needs. Tests substitute an implementation
 * that simulates power failures. No change is durable until it has been fsynced.
 */
interface LogDirectory {

	/**
	 * Returns the path of a file, for use in messages.
	 */
	Path path(String name);

	List<String> names() throws IOException;

	/**
	 * Opens an existing file for reading.
	 */
	Handle open(String name) throws IOException;

	/**
	 * Creates a new file and opens it for reading and writing. The file must not exist
	 * yet.
	 */
	Handle create(String name) throws IOException;

	/**
	 * Atomically renames a file, replacing the target if it exists.
	 */
	void rename(String from, String to) throws IOException;

	void delete(String name) throws IOException;

	/**
	 * Fsyncs the directory, which makes file creations, renames and deletions durable.
	 */
	void fsync() throws IOException;

	/**
	 * An open file. Only one thread may write. Any thread may read, and reads never wait
	 * for a write.
	 */
	interface Handle extends Closeable {

		long length() throws IOException;

		/**
		 * Reads exactly {@code bytes.length} bytes at the given offset, or throws an
		 * exception.
		 */
		void read(long offset, byte[] bytes) throws IOException;

		void write(long offset, byte[] bytes, int length) throws IOException;

		/**
		 * Fsyncs both the content and the length of the file.
		 */
		void fsync() throws IOException;

		/**
		 * Fsyncs only the content of the file. This is faster than {@link #fsync}, but is
		 * sufficient only for writes that did not change the file length.
		 */
		void fsyncContent() throws IOException;

	}

}
