package io.submarine.cluster.internal.server;

import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.SnapshotWriter;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Opens a backup of this server's state, or throws an exception that explains why the
 * server cannot provide one.
 */
public final class Backup {

	private static final long TIMEOUT_SECONDS = 5;

	private Backup() {
	}

	/**
	 * Opens a backup.
	 * @param local whether the applied state suffices
	 * @param unable why the server currently rejects linearizable reads, or {@code null}
	 */
	public static InputStream open(StateReader reader, Replica replica, boolean local, @Nullable Refusal unable) {
		if (!local) {
			awaitAcknowledgedChanges(reader, unable);
		}
		ClusterState state = replica.state();
		if (state.history() == 0) {
			throw refused("this server has no data yet", null);
		}
		return SnapshotWriter.stream(state.forBackup());
	}

	private static void awaitAcknowledgedChanges(StateReader reader, @Nullable Refusal unable) {
		CompletableFuture<Optional<Refusal>> outcome = new CompletableFuture<>();
		reader.await(Query.Consistency.LINEARIZABLE, 0, unable,
				new PendingRead(Clock.SYSTEM.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS),
						() -> outcome.complete(Optional.empty()), (refusal) -> outcome.complete(Optional.of(refusal))));
		try {
			Optional<Refusal> refusal = outcome.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
			if (refusal.isPresent()) {
				throw refused(refusal.get().getMessage(), null);
			}
		}
		catch (ExecutionException | TimeoutException ex) {
			throw refused("a quorum did not confirm within %s s that this server's data is up to date"
				.formatted(TIMEOUT_SECONDS), ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw refused("the calling thread was interrupted", ex);
		}
	}

	public static ReadFailedException refused(String reason, @Nullable Throwable cause) {
		return new ReadFailedException(
				"No backup was created: %s. Try again later, or request the backup from another server."
					.formatted(reason),
				cause);
	}

}
