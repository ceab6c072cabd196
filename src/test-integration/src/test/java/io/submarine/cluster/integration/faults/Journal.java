package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/**
 * The file through which a {@link RegisterMain} reports to the test, which does not need
 * a network between them. Writes are not buffered, so a killed process loses at most the
 * line that it was writing.
 */
final class Journal implements AutoCloseable {

	private final RandomAccessFile file;

	Journal(Path path) throws IOException {
		this.file = new RandomAccessFile(path.toFile(), "rw");
	}

	synchronized void write(Entry entry, Object text) {
		try {
			this.file.write((entry + " " + text + "\n").getBytes(StandardCharsets.US_ASCII));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Reads the lines that have been completed since the last call. */
	synchronized void readNews(BiConsumer<Entry, String> reader) throws IOException {
		long start = this.file.getFilePointer();
		byte[] bytes = new byte[Math.toIntExact(this.file.length() - start)];
		this.file.readFully(bytes);
		String news = new String(bytes, StandardCharsets.US_ASCII);
		int complete = news.lastIndexOf('\n') + 1;
		this.file.seek(start + complete);
		news.substring(0, complete)
			.lines()
			.map((line) -> line.split(" ", 2))
			.forEach((words) -> reader.accept(Entry.valueOf(words[0]), words[1]));
	}

	@Override
	public void close() throws IOException {
		this.file.close();
	}

	/** The kinds of lines. */
	enum Entry {

		/** A call of the history. */
		CALL,

		/** A {@link RegisterLoad.Success}. */
		SUCCESS,

		/** A new {@link RegisterMain.State}. */
		STATE,

		/** A command has been executed. */
		DONE

	}

}
