package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.FormatLevel;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Writes and reads snapshots in memory. */
final class Snapshots {

	private Snapshots() {
	}

	static byte[] of(ClusterState state) {
		ByteArrayOutputStream out = new ByteArrayOutputStream();
		try {
			SnapshotWriter.write(state, out);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return out.toByteArray();
	}

	static ClusterState read(byte[] snapshot, String cluster) throws IOException {
		return SnapshotReader.read(new ByteArrayInputStream(snapshot), cluster, FormatLevel.NEWEST);
	}

	/** Writes the state to a snapshot and reads it back, as a restarted server would. */
	static ClusterState reloaded(ClusterState state) {
		try {
			return read(of(state), state.cluster());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Wraps the payload in a block with a valid checksum. */
	static byte[] framed(long index, byte[] payload) throws IOException {
		ByteArrayOutputStream block = new ByteArrayOutputStream();
		DataOutputStream out = new DataOutputStream(block);
		out.writeInt(payload.length);
		out.writeInt(SnapshotWriter.checksum(index, payload));
		out.write(payload);
		return block.toByteArray();
	}

	/** Builds a snapshot file from the given blocks. */
	static byte[] file(byte[]... blocks) throws IOException {
		ByteArrayOutputStream file = new ByteArrayOutputStream();
		file.write("submarine-cluster snapshot 1\n".getBytes(StandardCharsets.US_ASCII));
		for (byte[] block : blocks) {
			file.write(block);
		}
		return file.toByteArray();
	}

}
