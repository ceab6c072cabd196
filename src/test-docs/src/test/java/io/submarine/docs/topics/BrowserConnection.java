package io.submarine.docs.topics;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.topic.TopicListener;

import org.springframework.util.function.ThrowingConsumer;

class BrowserConnection implements TopicListener<String> {

	// At most one thread, which exits when it is idle, and 1,000 waiting messages.
	private final ThreadPoolExecutor writer = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS,
			new LinkedBlockingQueue<>(1000));

	private final ThrowingConsumer<String> sender;

	private final AutoCloseable connection;

	BrowserConnection(ThrowingConsumer<String> sender, AutoCloseable connection) {
		this.sender = sender;
		this.connection = connection;
	}

	@Override
	public void onMessage(String message) {
		try {
			this.writer.execute(() -> send(message));
		}
		catch (RejectedExecutionException ex) {
			onGap();
		}
	}

	@Override
	public synchronized void onGap() {
		if (!this.writer.isShutdown()) {
			this.writer.getQueue().clear();
			this.writer.execute(this::disconnect);
			this.writer.shutdown();
		}
	}

	private void send(String message) {
		try {
			this.sender.accept(message);
		}
		catch (RuntimeException ex) {
			onGap();
		}
	}

	private void disconnect() {
		try {
			this.connection.close();
		}
		catch (Exception ex) {
			// The connection is already broken.
		}
	}

}
