package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.FileSync;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.jspecify.annotations.Nullable;

/**
 * Provides access to the Raft log directory on a real file system.
 * <p>
 * Files are accessed through {@link RandomAccessFile}, because interrupting a thread that
 * uses a file channel closes the channel for all threads.
 */
record DiskLogDirectory(Path folder) implements LogDirectory {

	@Override
	public Path path(String name) {
		return this.folder.resolve(name);
	}

	@Override
	public List<String> names() throws IOException {
		try (Stream<Path> files = Files.list(this.folder)) {
			return files.map((file) -> file.getFileName().toString()).toList();
		}
	}

	@Override
	public Handle open(String name) throws IOException {
		return new OpenFile(path(name));
	}

	@Override
	public Handle create(String name) throws IOException {
		return new OpenFile(RetryingFiles.createFile(path(name)));
	}

	@Override
	public void rename(String from, String to) throws IOException {
		RetryingFiles.rename(path(from), path(to));
	}

	@Override
	public void delete(String name) throws IOException {
		RetryingFiles.deleteIfExists(path(name));
	}

	@Override
	public void fsync() throws IOException {
		DurableFile.fsync(this.folder);
	}

	private static final class OpenFile implements Handle {

		private final Path path;

		private final RandomAccessFile reader;

		private @Nullable RandomAccessFile writer;

		private @Nullable FileSync sync;

		OpenFile(Path path) throws IOException {
			this.path = path;
			this.reader = RetryingFiles.openRandomAccess(path, "r");
		}

		@Override
		public synchronized long length() throws IOException {
			return this.reader.length();
		}

		@Override
		public synchronized void read(long offset, byte[] bytes) throws IOException {
			this.reader.seek(offset);
			this.reader.readFully(bytes);
		}

		@Override
		public void write(long offset, byte[] bytes, int length) throws IOException {
			RandomAccessFile file = writer();
			file.seek(offset);
			file.write(bytes, 0, length);
		}

		@Override
		public void fsync() throws IOException {
			sync().fsync();
		}

		@Override
		public void fsyncContent() throws IOException {
			sync().fsyncContent();
		}

		private FileSync sync() throws IOException {
			if (this.sync == null) {
				this.sync = new FileSync(this.path);
			}
			return this.sync;
		}

		private RandomAccessFile writer() throws IOException {
			if (this.writer == null) {
				this.writer = RetryingFiles.openRandomAccess(this.path, "rw");
			}
			return this.writer;
		}

		@Override
		public synchronized void close() throws IOException {
			RandomAccessFile openWriter = this.writer;
			FileSync openSync = this.sync;
			try (this.reader; openWriter; openSync) {
				// Closes each one that was opened, even if closing another one fails.
			}
		}

	}

}
