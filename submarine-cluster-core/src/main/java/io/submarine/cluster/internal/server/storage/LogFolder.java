package io.submarine.cluster.internal.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * All that the Raft log needs of a file system. Tests replace it with one that loses
 * power. No change is on disk before an fsync.
 */
interface LogFolder {

	/** Where a file is, for messages. */
	Path path(String name);

	List<String> names() throws IOException;

	/** Opens a file to read it. */
	Handle open(String name) throws IOException;

	/** Creates a file that does not exist, to write and read it. */
	Handle create(String name) throws IOException;

	/** Replaces a file with another one, atomically. */
	void rename(String from, String to) throws IOException;

	void delete(String name) throws IOException;

	/** Fsyncs the names of the files. */
	void fsync() throws IOException;

	/** An open file. One thread writes. Any thread reads, and never waits for a write. */
	interface Handle extends Closeable {

		long length() throws IOException;

		/** Fills the array, or fails. */
		void read(long offset, byte[] bytes) throws IOException;

		void write(long offset, byte[] bytes, int length) throws IOException;

		/** Fsyncs the content and the length. */
		void fsync() throws IOException;

		/** Faster than {@link #fsync}, for writes that have not changed the length. */
		void fsyncContent() throws IOException;

	}

}
