package io.submarine.sample;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

import org.springframework.web.socket.CloseStatus;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A client of the {@code /ws} WebSocket that connects and then stops reading.
 * <p>
 * This class reads the frames of RFC 6455, section 5.2, from a plain socket. Tomcat drops
 * a connection without a close frame when a send has been blocked for 20 seconds, and the
 * JDK's WebSocket client can fail to report an end of stream that directly follows unread
 * data.
 */
final class StalledNotebookClient implements AutoCloseable {

	private static final int TEXT_FRAME = 0x81;

	private static final int CLOSE_FRAME = 0x88;

	private static final int MASKED = 0x80;

	private final Socket socket;

	private final DataInputStream input;

	StalledNotebookClient(SampleServer server) throws IOException {
		URI uri = server.uri("/ws");
		this.socket = new Socket(uri.getHost(), uri.getPort());
		this.socket.setSoTimeout(30_000);
		this.input = new DataInputStream(new BufferedInputStream(this.socket.getInputStream()));
		handshake(uri);
		awaitRegistration();
	}

	private void handshake(URI uri) throws IOException {
		write(String.join("\r\n", "GET " + uri.getPath() + " HTTP/1.1", "Host: " + uri.getAuthority(),
				"Origin: http://" + uri.getAuthority(), "Connection: Upgrade", "Upgrade: websocket",
				"Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: " + Base64.getEncoder().encodeToString(new byte[16]),
				"\r\n"));
		StringBuilder response = new StringBuilder();
		while (response.indexOf("\r\n\r\n") < 0) {
			response.append((char) this.input.readUnsignedByte());
		}
		assertThat(response).startsWith("HTTP/1.1 101");
	}

	/** Exchanges one message, because only a registered client receives a response. */
	private void awaitRegistration() throws IOException {
		String request = "{\"op\":\"GET_CLUSTER\"}";
		// A masking key of four zeros leaves the payload unchanged.
		this.socket.getOutputStream()
			.write(new byte[] { (byte) TEXT_FRAME, (byte) (MASKED | request.length()), 0, 0, 0, 0 });
		write(request);
		assertThat(this.input.readUnsignedByte()).isNotEqualTo(CLOSE_FRAME);
		this.input.skipNBytes(readPayloadLength());
	}

	/**
	 * Discards all messages until the server closes the connection.
	 * @return the code in the close frame, or the code of
	 * {@link CloseStatus#NO_CLOSE_FRAME}
	 * @throws java.net.SocketTimeoutException if the connection stays open
	 */
	int readUntilClosed() throws IOException {
		try {
			while (this.input.readUnsignedByte() != CLOSE_FRAME) {
				this.input.skipNBytes(readPayloadLength());
			}
			readPayloadLength();
			return this.input.readUnsignedShort();
		}
		catch (EOFException | SocketException ex) {
			return CloseStatus.NO_CLOSE_FRAME.getCode();
		}
	}

	private long readPayloadLength() throws IOException {
		int length = this.input.readUnsignedByte();
		return switch (length) {
			case 126 -> this.input.readUnsignedShort();
			case 127 -> this.input.readLong();
			default -> length;
		};
	}

	private void write(String text) throws IOException {
		this.socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
	}

	@Override
	public void close() throws IOException {
		this.socket.close();
	}

}
