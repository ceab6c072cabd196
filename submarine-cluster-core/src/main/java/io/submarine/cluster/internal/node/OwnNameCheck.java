package io.submarine.cluster.internal.node;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.concurrent.Scheduler;

/**
 * Notices that a process has become a client only because its name or address came late.
 * Its beans are those of a client, so it has to start again to be the server.
 */
public final class OwnNameCheck implements AutoCloseable {

	public static final Duration INTERVAL = Duration.ofSeconds(5);

	private final Loop loop;

	private final Supplier<Optional<ServerAddress>> lookUp;

	private final Duration interval;

	private final Consumer<ServerAddress> found;

	private volatile boolean closed;

	/** Reports at most once. It has a loop of its own, as a look-up may take seconds. */
	public OwnNameCheck(Scheduler scheduler, Supplier<Optional<ServerAddress>> lookUp, Duration interval,
			Consumer<ServerAddress> found) {
		this.loop = scheduler.newLoop("cluster-own-name");
		this.lookUp = lookUp;
		this.interval = interval;
		this.found = found;
	}

	public void start() {
		this.loop.schedule(this::check, this.interval);
	}

	private void check() {
		Optional<ServerAddress> own = this.lookUp.get();
		if (!this.closed) {
			own.ifPresentOrElse(this.found, this::start);
		}
	}

	/** Does not wait for a look-up, which an interrupt does not end. */
	@Override
	public void close() {
		this.closed = true;
		this.loop.close(Duration.ZERO);
	}

}
