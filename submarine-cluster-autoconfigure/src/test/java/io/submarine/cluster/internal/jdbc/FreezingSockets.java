package io.submarine.cluster.internal.jdbc;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;

import javax.net.SocketFactory;

/**
 * Gives a JDBC driver sockets that stop in the middle of a statement, as the socket of a
 * frozen process does. The drivers create this class by its name.
 */
public final class FreezingSockets extends SocketFactory {

	/** The length of PostgreSQL's Sync message, which ends a statement. */
	private static final int WITHHELD_BYTES = 5;

	private static final ThreadLocal<Runnable> FREEZE = new ThreadLocal<>();

	/** Runs the action before the last bytes of the calling thread's next message. */
	static void duringNextMessage(Runnable action) {
		FREEZE.set(action);
	}

	@Override
	public Socket createSocket() {
		return new Socket() {
			@Override
			public OutputStream getOutputStream() throws IOException {
				return new FreezingStream(super.getOutputStream());
			}
		};
	}

	@Override
	public Socket createSocket(String host, int port) {
		throw new UnsupportedOperationException();
	}

	@Override
	public Socket createSocket(InetAddress host, int port) {
		throw new UnsupportedOperationException();
	}

	@Override
	public Socket createSocket(String host, int port, InetAddress local, int localPort) {
		throw new UnsupportedOperationException();
	}

	@Override
	public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
		throw new UnsupportedOperationException();
	}

	private static final class FreezingStream extends FilterOutputStream {

		FreezingStream(OutputStream out) {
			super(out);
		}

		@Override
		public void write(byte[] bytes, int offset, int length) throws IOException {
			Runnable freeze = FREEZE.get();
			FREEZE.remove();
			int early = (freeze != null) ? length - WITHHELD_BYTES : length;
			this.out.write(bytes, offset, early);
			if (freeze != null) {
				freeze.run();
				this.out.write(bytes, offset + early, WITHHELD_BYTES);
			}
		}

	}

}
