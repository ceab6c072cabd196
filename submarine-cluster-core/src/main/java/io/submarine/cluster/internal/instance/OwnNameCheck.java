package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;

/**
 * Periodically checks whether an instance that started as a client should have been a
 * server. This happens if its host name or IP address became available only after
 * startup. The instance has already created the beans of a client, so it must be
 * restarted to become a server.
 */
public final class OwnNameCheck implements AutoCloseable {

	public static final Duration INTERVAL = Duration.ofSeconds(5);

	private final Loop loop;

	private final Supplier<Optional<ServerAddress>> lookUp;

	private final Duration interval;

	private final Consumer<ServerAddress> found;

	private volatile boolean closed;

	/**
	 * Creates a check that calls {@code found} at most once. The check runs on a
	 * dedicated loop, because a name lookup can block for several seconds.
	 */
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
		Optional<ServerAddress> own = Optional.empty();
		try {
			own = this.lookUp.get();
		}
		finally {
			if (!this.closed) {
				own.ifPresentOrElse(this.found, this::start);
			}
		}
	}

	/**
	 * Stops the check without waiting for a running name lookup, because a lookup cannot
	 * be interrupted.
	 */
	@Override
	public void close() {
		this.closed = true;
		this.loop.close(Duration.ZERO);
	}

}
