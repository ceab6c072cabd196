package io.submarine.cluster.internal.client.retry;

import java.util.List;

import io.submarine.cluster.internal.client.retry.QueuedWrite.Submission;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.OperationResult;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.Transaction;
import org.jspecify.annotations.Nullable;

/** Submissions that are committed together, as one command. */
record Batch(List<Submission> submissions, @Nullable CommitMarker marker) {

	/** The highest number in the journal. */
	long lastNumber() {
		return this.submissions.get(this.submissions.size() - 1).number;
	}

	/** Each submission alone, in order. */
	List<Batch> split() {
		return this.submissions.stream().map((submission) -> new Batch(List.of(submission), this.marker)).toList();
	}

	String what() {
		String first = this.submissions.get(0).what;
		return (this.submissions.size() == 1) ? first : "%s and %s more".formatted(first, this.submissions.size() - 1);
	}

	Command command() {
		if (this.submissions.size() > 1 || this.marker != null) {
			Transaction.Builder all = Transaction.newBuilder();
			this.submissions.forEach((submission) -> all.addSuccess(submission.change));
			if (this.marker != null) {
				this.marker.guard(all, lastNumber());
			}
			return Command.newBuilder().setTransaction(all).setReservedKeys(this.marker != null).build();
		}
		Operation change = this.submissions.get(0).change;
		return (change.hasPut() ? Command.newBuilder().setPut(change.getPut())
				: Command.newBuilder().setDelete(change.getDelete()))
			.build();
	}

	/** The revision of one change; that of the reply if it deleted nothing. */
	long revision(int index, Reply reply) {
		if (!reply.hasTransaction()) {
			return reply.getRevision();
		}
		OperationResult result = reply.getTransaction().getResults(index);
		long revision = result.hasPut() ? result.getPut().getModRevision() : result.getDelete().getRevision();
		return (revision > 0) ? revision : reply.getRevision();
	}

}
