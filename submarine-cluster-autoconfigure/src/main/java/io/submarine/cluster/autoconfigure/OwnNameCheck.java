package io.submarine.cluster.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.ServerAddress;

/**
 * Notices that a process has become a client only because its name or address came late.
 * Its beans are those of a client, so it has to start again to be the server.
 */
final class OwnNameCheck implements AutoCloseable {

	static final Duration INTERVAL = Duration.ofSeconds(5);

	private final Thread thread;

	/** Reports at most once, on its own thread: a look-up may take seconds. */
	OwnNameCheck(List<ServerAddress> servers, LocalAddresses local, Duration interval, Consumer<ServerAddress> found) {
		this.thread = new Thread(() -> {
			try {
				List<ServerAddress> own;
				do {
					Thread.sleep(interval.toMillis());
					own = servers.stream().filter((server) -> local.isLocal(server.host())).toList();
				}
				while (own.size() != 1 || !local.sharedAddresses(own.get(0).host()).isEmpty());
				if (!Thread.currentThread().isInterrupted()) {
					found.accept(own.get(0));
				}
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		}, "cluster-own-name");
		this.thread.setDaemon(true);
	}

	void start() {
		this.thread.start();
	}

	@Override
	public void close() {
		this.thread.interrupt();
	}

}
