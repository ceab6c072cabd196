package io.submarine.cluster.fuzz;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Mutates valid samples into malformed input. The same random seed produces the same
 * input.
 */
public final class Mutator {

	private static final int MOST_BYTES = 100_000;

	/** Boundary values that often expose bugs in the handling of lengths and counts. */
	private static final long[] EXTREMES = { 0, 1, -1, 0x7f, 0x80, 0xff, 0x7fff, 0xffff, 0x00ff_ffff, 0x7fff_ffff,
			0x7fff_fff0, 0x8000_0000L, 0xffff_ffffL, Long.MAX_VALUE, Long.MIN_VALUE };

	private final Random random;

	private final List<byte[]> samples;

	/**
	 * Mutates the given samples.
	 * @param random all that is left to chance
	 * @param samples valid input, at least one
	 */
	public Mutator(Random random, List<byte[]> samples) {
		this.random = random;
		this.samples = samples;
	}

	/**
	 * The next input.
	 * @return most often a sample with a few faults, now and then a valid one or noise
	 */
	public byte[] next() {
		if (this.random.nextInt(20) == 0) {
			return noise(1 << this.random.nextInt(13));
		}
		byte[] bytes = sample().clone();
		for (int i = this.random.nextInt(5); i > 0; i--) {
			bytes = mutate(bytes);
		}
		return bytes;
	}

	private byte[] mutate(byte[] bytes) {
		int at = this.random.nextInt(bytes.length + 1);
		int end = Math.min(bytes.length, at + 1 + this.random.nextInt(1 << this.random.nextInt(10)));
		return switch (this.random.nextInt(9)) {
			case 0 -> replace(bytes, at, bytes.length);
			case 1 -> replace(bytes, at, end);
			case 2 -> replace(bytes, at, at, slice(bytes, at, end));
			case 3 -> replace(bytes, at, end, piece(sample()));
			case 4 -> replace(bytes, at, Math.min(bytes.length, at + 4), fixed(4));
			case 5 -> replace(bytes, at, Math.min(bytes.length, at + 8), fixed(8));
			case 6 -> replace(bytes, at, Math.min(bytes.length, at + 1), varint());
			case 7 -> replace(bytes, at, at, nesting());
			default -> flip(bytes);
		};
	}

	private byte[] flip(byte[] bytes) {
		if (bytes.length > 0) {
			bytes[this.random.nextInt(bytes.length)] ^= (byte) (1 << this.random.nextInt(8));
		}
		return bytes;
	}

	/**
	 * Returns a run of one repeated byte, which opens deeply nested protobuf groups or
	 * JSON arrays.
	 */
	private byte[] nesting() {
		byte opening = new byte[] { 0x0b, 0x13, '[', (byte) this.random.nextInt(256) }[this.random.nextInt(4)];
		byte[] nested = new byte[1 << this.random.nextInt(15)];
		Arrays.fill(nested, opening);
		return nested;
	}

	private byte[] fixed(int length) {
		long value = EXTREMES[this.random.nextInt(EXTREMES.length)];
		byte[] bytes = new byte[length];
		for (int i = length - 1; i >= 0; i--, value >>= 8) {
			bytes[i] = (byte) value;
		}
		return bytes;
	}

	private byte[] varint() {
		ByteArrayOutputStream out = new ByteArrayOutputStream();
		long rest = EXTREMES[this.random.nextInt(EXTREMES.length)];
		while ((rest & ~0x7f) != 0) {
			out.write((int) (rest & 0x7f) | 0x80);
			rest >>>= 7;
		}
		out.write((int) rest);
		return out.toByteArray();
	}

	private byte[] noise(int length) {
		byte[] bytes = new byte[length];
		this.random.nextBytes(bytes);
		return bytes;
	}

	private byte[] sample() {
		return this.samples.get(this.random.nextInt(this.samples.size()));
	}

	private byte[] piece(byte[] bytes) {
		int from = this.random.nextInt(bytes.length + 1);
		return slice(bytes, from, from + this.random.nextInt(bytes.length - from + 1));
	}

	private static byte[] slice(byte[] bytes, int from, int to) {
		return Arrays.copyOfRange(bytes, from, to);
	}

	private static byte[] replace(byte[] bytes, int from, int to, byte... by) {
		byte[] replaced = new byte[Math.min(MOST_BYTES, bytes.length - (to - from) + by.length)];
		for (int i = 0; i < replaced.length; i++) {
			replaced[i] = (i < from) ? bytes[i]
					: (i < from + by.length) ? by[i - from] : bytes[i - by.length + to - from];
		}
		return replaced;
	}

}
