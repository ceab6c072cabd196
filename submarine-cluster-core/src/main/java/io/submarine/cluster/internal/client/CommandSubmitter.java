package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.client.retry.RetryQueue;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.Transactions;
import io.submarine.cluster.internal.support.concurrent.Callbacks;

/**
 * Sends an application's transaction that only reads as a linearizable query, which needs
 * no log entry, and every other command as a write. The query waits for the pending
 * writes of this client, because the transaction must see them.
 */
record CommandSubmitter(WriteQueue queue, WriteDispatcher writes, Reads reads) implements RetryQueue.Submitter {

	@Override
	public CompletableFuture<Reply> submit(String what, Command command, Duration limit) {
		if (!command.hasTransaction() || command.getReservedKeys()
				|| !Transactions.onlyReads(command.getTransaction())) {
			return this.writes.submit(what, command, limit);
		}
		Query query = Query.newBuilder().setTransaction(command.getTransaction()).build();
		CompletableFuture<Reply> result = new CompletableFuture<>();
		var _ = this.reads.submitAfter(this.queue.pendingWrites(), what, query, limit).thenApply((reply) -> {
			if (reply.hasFailure()) {
				throw ExceptionTranslator.ofCommand(what, reply.getFailure(), null);
			}
			return Reply.newBuilder().setRevision(reply.getRevision()).setTransaction(reply.getTransaction()).build();
		}).whenComplete(Callbacks.completing(result));
		return result;
	}

}
