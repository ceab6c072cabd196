package io.submarine.cluster.internal.outbox;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.support.concurrent.Callbacks;

/**
 * Asks the relay for a pass.
 *
 * @param rows the keys and the highest {@code seq} to look for, as rows without a
 * content. They have one kind, and are either all controls or none
 * @param barrier whether a direct call is waiting
 * @param done completes when the cluster has applied the committed rows of these keys,
 * and fails if some of them have to wait for the quota
 */
record Request(List<Row> rows, boolean barrier, CompletableFuture<Boolean> done) {

	Request(List<Row> rows, boolean barrier) {
		this(rows, barrier, new CompletableFuture<>());
	}

	String kind() {
		return this.rows.getFirst().kind();
	}

	/** Ends this request together with the sweep that has taken over its work. */
	void follow(CompletableFuture<Boolean> sweep) {
		var _ = sweep.whenComplete(Callbacks.completing(this.done));
	}

}
