package io.submarine.sample.interpreter.runner;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * An output stream that decodes UTF-8 and passes the text to a consumer. It handles
 * characters whose bytes are split across several writes. This class is not thread-safe.
 */
final class TextStream extends OutputStream {

	private static final int SIZE = 8192;

	private final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder()
		.onMalformedInput(CodingErrorAction.REPLACE)
		.onUnmappableCharacter(CodingErrorAction.REPLACE);

	private final ByteBuffer bytes = ByteBuffer.allocate(SIZE);

	private final CharBuffer characters = CharBuffer.allocate(SIZE);

	private final Consumer<String> output;

	TextStream(Consumer<String> output) {
		this.output = output;
	}

	@Override
	public void write(int single) {
		write(new byte[] { (byte) single }, 0, 1);
	}

	@Override
	public void write(byte[] source, int offset, int length) {
		Objects.checkFromIndexSize(offset, length, source.length);
		int done = 0;
		while (done < length) {
			int count = Math.min(length - done, this.bytes.remaining());
			this.bytes.put(source, offset + done, count);
			done += count;
			pass();
		}
	}

	private void pass() {
		this.bytes.flip();
		this.decoder.decode(this.bytes, this.characters, false);
		this.bytes.compact();
		this.characters.flip();
		if (this.characters.hasRemaining()) {
			this.output.accept(this.characters.toString());
		}
		this.characters.clear();
	}

}
