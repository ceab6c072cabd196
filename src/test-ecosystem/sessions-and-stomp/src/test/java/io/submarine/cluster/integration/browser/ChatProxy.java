package io.submarine.cluster.integration.browser;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.testing.FreePorts;

/** A load balancer that passes each connection to the next port that accepts it. */
final class ChatProxy implements AutoCloseable {

	private final ServerSocket listener = new ServerSocket(FreePorts.next(), 50, InetAddress.getLoopbackAddress());

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private final AtomicInteger next = new AtomicInteger();

	private final List<Integer> ports;

	ChatProxy(List<Integer> ports) throws IOException {
		this.ports = ports;
		this.threads.execute(this::accept);
	}

	int port() {
		return this.listener.getLocalPort();
	}

	private void accept() {
		try (Socket browser = this.listener.accept()) {
			this.threads.execute(this::accept);
			// Browsers open spare connections, so choose the instance when a request
			// arrives.
			byte[] first = browser.getInputStream().readNBytes(1);
			try (Socket instance = connect()) {
				instance.getOutputStream().write(first);
				this.threads.execute(() -> copy(browser, instance));
				copy(instance, browser);
			}
		}
		catch (IOException | RejectedExecutionException ex) {
			// The proxy or the connection has been closed.
		}
	}

	private Socket connect() throws IOException {
		int first = this.next.getAndIncrement();
		for (int i = 0; i < this.ports.size(); i++) {
			try {
				return new Socket(InetAddress.getLoopbackAddress(), this.ports.get((first + i) % this.ports.size()));
			}
			catch (ConnectException ex) {
				// Try the next instance.
			}
		}
		throw new ConnectException("No instance is running");
	}

	private static void copy(Socket from, Socket to) {
		try (to) {
			from.getInputStream().transferTo(to.getOutputStream());
		}
		catch (IOException ex) {
			// The other side sees the failure as a closed connection.
		}
	}

	@Override
	public void close() throws IOException {
		this.listener.close();
		this.threads.shutdown();
	}

}
