package io.submarine.cluster.internal.transport;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.protobuf.MessageLite;
import io.submarine.cluster.internal.protocol.Greeting;
import io.submarine.cluster.internal.protocol.GreetingReply;
import io.submarine.cluster.internal.protocol.GreetingReply.Verdict;
import io.submarine.cluster.internal.transport.frame.FrameType;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

import static org.assertj.core.api.Assertions.assertThat;

/** A socket to the port, which sends any bytes and any frames. */
public final class RawConnection implements Closeable {

	private static final int TIMEOUT_MILLIS = 60_000;

	private final Socket socket;

	RawConnection(ClusterPort port) throws IOException {
		this(port.port());
	}

	public RawConnection(int port) throws IOException {
		this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
		this.socket.setSoTimeout(TIMEOUT_MILLIS);
		this.socket.setTcpNoDelay(true);
	}

	/**
	 * Writes.
	 * @return false if the other side has closed the connection
	 */
	public boolean write(byte[] bytes) throws IOException {
		try {
			this.socket.getOutputStream().write(bytes);
			return true;
		}
		catch (SocketException ex) {
			return false;
		}
	}

	boolean frame(int type, long id, MessageLite message) throws IOException {
		return write(frameBytes(type, id, message.toByteArray()));
	}

	boolean frame(int type, long id) throws IOException {
		return write(frameBytes(type, id, new byte[0]));
	}

	/** Sends a greeting that the port accepts, and waits for the response. */
	RawConnection greet() throws IOException {
		write(greetingBytes(greeting(Loopback.CLUSTER)));
		assertThat(GreetingReply.parseFrom(read(FrameType.GREETING)).getVerdict()).isEqualTo(Verdict.ACCEPTED);
		return this;
	}

	static Greeting.Builder greeting(String cluster) {
		return Greeting.newBuilder().setOldestVersion(1).setNewestVersion(1).setCluster(cluster).setMember("attacker");
	}

	static byte[] greetingBytes(Greeting.Builder greeting) {
		return frameBytes(FrameType.GREETING, 0, greeting.build().toByteArray());
	}

	/** All bytes that a client sends for one request. */
	public static byte[] conversation(String cluster, int type, byte[] message) {
		return Bytes.concat(greetingBytes(greeting(cluster)), frameBytes(type, 1, message));
	}

	/** Reads until the other side closes; fails if it does not. */
	public byte[] readToEnd() throws IOException {
		ByteArrayOutputStream all = new ByteArrayOutputStream();
		byte[] part = new byte[8192];
		try {
			int length = this.socket.getInputStream().read(part);
			while (length >= 0) {
				all.write(part, 0, length);
				length = this.socket.getInputStream().read(part);
			}
		}
		catch (SocketTimeoutException ex) {
			throw new AssertionError("the port left the connection open", ex);
		}
		catch (SocketException ex) {
			// The port closed the connection before it had read all bytes.
		}
		return all.toByteArray();
	}

	/** Skips frames until one has the given type, and returns its payload. */
	byte[] read(int type) throws IOException {
		DataInputStream in = new DataInputStream(this.socket.getInputStream());
		while (true) {
			int length = in.readInt();
			int found = in.readUnsignedByte();
			in.skipNBytes(Long.BYTES);
			byte[] payload = in.readNBytes(length);
			in.skipNBytes(Integer.BYTES);
			if (found == type) {
				return payload;
			}
		}
	}

	/** Encodes a frame independently of the library, which also pins the wire format. */
	public static byte[] frameBytes(int type, long id, byte[] payload) {
		byte[] content = Bytes.concat(header(payload.length, type, id), payload);
		CRC32C checksum = new CRC32C();
		checksum.update(content);
		return Bytes.concat(content, Ints.toByteArray((int) checksum.getValue()));
	}

	public static byte[] header(int length, int type, long id) {
		return ByteBuffer.allocate(13).putInt(length).put((byte) type).putLong(id).array();
	}

	@Override
	public void close() throws IOException {
		this.socket.close();
	}

}
