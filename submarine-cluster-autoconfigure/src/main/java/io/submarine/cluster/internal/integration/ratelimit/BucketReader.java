package io.submarine.cluster.internal.integration.ratelimit;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;

import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.github.bucket4j.distributed.serialization.DeserializationAdapter;

/**
 * Deserializes a bucket from the cluster. Bucket4j's own reader allocates arrays of any
 * length that the bytes claim, so a forged bucket could cause an
 * {@link OutOfMemoryError}.
 */
final class BucketReader implements DeserializationAdapter<DataInputStream> {

	/** Every {@code int} in a bucket is a format number, a type ID or a length. */
	private static final int MAX_INT = 10_000;

	private BucketReader() {
	}

	static RemoteBucketState read(byte[] bytes) {
		try {
			return RemoteBucketState.SERIALIZATION_HANDLE.deserialize(new BucketReader(),
					new DataInputStream(new ByteArrayInputStream(bytes)));
		}
		catch (IOException ex) {
			throw new IllegalStateException("Cannot use a rate limit bucket because its stored state is corrupt. "
					+ "Call removeProxy to reset the bucket. Cause: " + ex, ex);
		}
	}

	@Override
	public int readInt(DataInputStream input) throws IOException {
		int value = input.readInt();
		if (value > MAX_INT) {
			throw new IOException("The length or type %s exceeds the limit of %s".formatted(value, MAX_INT));
		}
		return value;
	}

	@Override
	public boolean readBoolean(DataInputStream input) throws IOException {
		return input.readBoolean();
	}

	@Override
	public byte readByte(DataInputStream input) throws IOException {
		return input.readByte();
	}

	@Override
	public long readLong(DataInputStream input) throws IOException {
		return input.readLong();
	}

	@Override
	public String readString(DataInputStream input) throws IOException {
		return input.readUTF();
	}

	@Override
	public long[] readLongArray(DataInputStream input) throws IOException {
		long[] values = new long[readInt(input)];
		for (int i = 0; i < values.length; i++) {
			values[i] = input.readLong();
		}
		return values;
	}

	@Override
	public double[] readDoubleArray(DataInputStream input) throws IOException {
		double[] values = new double[readInt(input)];
		for (int i = 0; i < values.length; i++) {
			values[i] = input.readDouble();
		}
		return values;
	}

}
