package io.submarine.cluster.internal.server;

import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.SnapshotWriter;
import org.jspecify.annotations.Nullable;

/** Chooses the state for a backup, or says why this server has none. */
final class Backup {

	private static final long TIMEOUT_SECONDS = 5;

	private Backup() {
	}

	static InputStream open(@Nullable ServerRuntime server, boolean local) {
		if (server == null) {
			throw refused("this server is not running", null);
		}
		// A server that has not caught up since its start has applied only a part of its
		// log.
		// But on-quorum-loss=refuse is meant for applications, not for saving the last
		// copy.
		Refusal refusal = server.status.now().localReadRefusal();
		if (local && refusal != null && refusal.getCode() != Refusal.Code.NO_QUORUM) {
			throw refused(refusal.getMessage(), null);
		}
		if (!local) {
			awaitAcknowledgedChanges(server);
		}
		ClusterState state = server.replica.state();
		if (state.dataSet() == 0) {
			throw refused("this server has no data yet", null);
		}
		return SnapshotWriter.stream(state);
	}

	private static void awaitAcknowledgedChanges(ServerRuntime server) {
		CompletableFuture<Optional<Refusal>> outcome = new CompletableFuture<>();
		server.reader.await(Query.Consistency.LINEARIZABLE, 0, server.status.now().linearizableReadRefusal(),
				new PendingRead(Clock.SYSTEM.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS),
						() -> outcome.complete(Optional.empty()), (refusal) -> outcome.complete(Optional.of(refusal))));
		try {
			Optional<Refusal> refusal = outcome.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
			if (refusal.isPresent()) {
				throw refused(refusal.get().getMessage(), null);
			}
		}
		catch (ExecutionException | TimeoutException ex) {
			throw refused("no quorum has confirmed the data of this server within %s s".formatted(TIMEOUT_SECONDS), ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw refused("the call was interrupted", ex);
		}
	}

	private static ReadFailedException refused(String reason, @Nullable Throwable cause) {
		return new ReadFailedException(
				"no backup was made: %s. Try again later, or at another server".formatted(reason), cause);
	}

}
