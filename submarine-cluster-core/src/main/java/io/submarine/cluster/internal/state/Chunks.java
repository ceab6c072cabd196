package io.submarine.cluster.internal.state;

import java.io.IOException;
import java.io.InputStream;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A stream that obtains a snapshot piece by piece, so that the whole snapshot is never in
 * memory. It does not need to be closed.
 */
public final class Chunks extends InputStream {

	private final Source source;

	private @Nullable InputStream current = InputStream.nullInputStream();

	private int next;

	/** Creates a stream of the chunks from number 0 up to the first missing one. */
	public Chunks(Source source) {
		this.source = source;
	}

	@Override
	public int read() throws IOException {
		InputStream chunk = unread();
		return (chunk != null) ? chunk.read() : -1;
	}

	@Override
	public int read(byte[] target, int offset, int length) throws IOException {
		InputStream chunk = unread();
		return (chunk != null) ? chunk.read(target, offset, length) : (length == 0) ? 0 : -1;
	}

	private @Nullable InputStream unread() throws IOException {
		while (this.current != null && this.current.available() == 0) {
			ByteString chunk = this.source.get(this.next++);
			this.current = (chunk != null) ? chunk.newInput() : null;
		}
		return this.current;
	}

	/** Provides the chunks, which are requested once each and in order. */
	public interface Source {

		/** Returns a chunk, or {@code null} if it does not exist. */
		@Nullable ByteString get(int number) throws IOException;

	}

}
