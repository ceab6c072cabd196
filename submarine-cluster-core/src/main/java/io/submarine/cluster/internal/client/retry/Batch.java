package io.submarine.cluster.internal.client.retry;

import java.util.List;

import io.submarine.cluster.internal.client.retry.QueuedWrite.Submission;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.OperationResult;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.Transaction;

/**
 * A group of submissions that are committed together in a single command.
 */
record Batch(List<Submission> submissions) {

	/**
	 * Splits this batch into batches of one submission each, preserving their order.
	 */
	List<Batch> split() {
		return this.submissions.stream().map((submission) -> new Batch(List.of(submission))).toList();
	}

	String what() {
		String first = this.submissions.get(0).what;
		return (this.submissions.size() == 1) ? first
				: "%s (batched with %s more)".formatted(first, this.submissions.size() - 1);
	}

	Command command() {
		if (this.submissions.size() > 1) {
			Transaction.Builder all = Transaction.newBuilder();
			this.submissions.forEach((submission) -> all.addSuccess(submission.change));
			return Command.newBuilder().setTransaction(all).build();
		}
		Operation change = this.submissions.get(0).change;
		return (change.hasPut() ? Command.newBuilder().setPut(change.getPut())
				: Command.newBuilder().setDelete(change.getDelete()))
			.build();
	}

	/**
	 * Returns the revision at which the submission with the given index was applied. For
	 * a delete that removed nothing, returns the revision of the reply instead.
	 */
	long revision(int index, Reply reply) {
		if (!reply.hasTransaction()) {
			return reply.getRevision();
		}
		OperationResult result = reply.getTransaction().getResults(index);
		long revision = result.hasPut() ? result.getPut().getModRevision() : result.getDelete().getRevision();
		return (revision > 0) ? revision : reply.getRevision();
	}

}
