package io.submarine.cluster.internal.sqllog;

import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Enumeration;
import java.util.Objects;
import java.util.function.IntFunction;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot that is stored in several rows, without holding all of them in memory.
 */
public final class Chunks {

	private Chunks() {
	}

	/**
	 * Returns the chunks from number 0 up to the first missing one. Do not close the
	 * stream, because that would download the remaining chunks.
	 * @param read returns a chunk, or {@code null} if it does not exist
	 */
	@SuppressWarnings("JdkObsolete") // SequenceInputStream requires an Enumeration.
	public static InputStream stream(IntFunction<@Nullable ByteString> read) {
		return new SequenceInputStream(new Enumeration<InputStream>() {

			private int number;

			private @Nullable ByteString next = read.apply(0);

			@Override
			public boolean hasMoreElements() {
				return this.next != null;
			}

			@Override
			public InputStream nextElement() {
				ByteString chunk = Objects.requireNonNull(this.next);
				this.next = read.apply(++this.number);
				return chunk.newInput();
			}

		});
	}

}
