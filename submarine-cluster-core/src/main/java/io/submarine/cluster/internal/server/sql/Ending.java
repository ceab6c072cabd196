package io.submarine.cluster.internal.server.sql;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.support.concurrent.Callbacks;

/**
 * The reason why a {@link LogRuntime} cannot continue.
 *
 * @param kind what follows
 * @param reason completes the words "because"
 */
record Ending(Kind kind, String reason) {

	enum Kind {

		/** The anchor is gone, so the state must be loaded again. */
		ANCHOR_MISSING,

		/** The state may be wrong, so it must be loaded again. */
		STATE_IN_DOUBT,

		/** Loading the state again would not help. */
		PERMANENT,

		/** The application has stopped the server. */
		STOPPED

	}

	/** Holds the first reason that is reported. This class is thread-safe. */
	static final class Holder {

		private final CompletableFuture<Ending> first = new CompletableFuture<>();

		void report(Kind kind, String reason) {
			this.first.complete(new Ending(kind, reason));
		}

		boolean hasHappened() {
			return this.first.isDone();
		}

		@Nullable Ending get() {
			return this.first.isDone() ? this.first.join() : null;
		}

		/** Registers an action, which runs on the reporting thread and must not block. */
		void whenReported(Consumer<Ending> action) {
			var _ = this.first.whenComplete(Callbacks.logged((ending, failure) -> action.accept(ending)));
		}

	}

}
