package io.submarine.sample.note;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.TransactionResult;
import io.submarine.cluster.workbench.NoteEvent;
import io.submarine.cluster.workbench.NoteEventType;

/**
 * Helper methods that build and commit the transactions for changing notes.
 */
final class NoteWrites {

	/**
	 * The maximum number of paragraphs in a note. A whole note must fit into one
	 * transaction, and the library limits the size of transactions.
	 */
	static final int MAX_PARAGRAPHS = 100;

	private final ClusterMetadataOperations metadata;

	private final NoteRepository repository;

	NoteWrites(ClusterMetadataOperations metadata, NoteRepository repository) {
		this.metadata = metadata;
		this.repository = repository;
	}

	/**
	 * Commits the transaction and publishes the given event atomically with it. If a
	 * condition fails because of a concurrent change, nothing is written and the result
	 * is empty.
	 */
	Optional<NoteChange> commit(Transaction transaction, NoteEvent event) {
		try {
			TransactionResult result = this.metadata.commit(transaction.thenPublish(event));
			return Optional.of(new NoteChange(event.noteIds().get(0), result.revision()));
		}
		catch (ConditionFailedException ex) {
			return Optional.empty();
		}
		catch (NotAppliedException ex) {
			// The library's message refers to keys and operations, which the user of a
			// notebook does not know.
			if (ex.reason() == Reason.LIMIT_EXCEEDED) {
				throw new NotAppliedException(Reason.LIMIT_EXCEEDED,
						"The paragraph is too large, or too many large paragraphs were changed at once. Split it, or "
								+ "clear its output. By default, the text and the output of a paragraph are limited "
								+ "to 65536 bytes together (submarine.cluster.metadata.max-value-size).",
						ex);
			}
			throw ex;
		}
	}

	/**
	 * Applies a change to a note's head, retrying on conflicts. Nothing is written if the
	 * change leaves the head as it is.
	 */
	NoteChange changeHead(String noteId, NoteEventType type, Function<MetadataEntry<NoteHead>, NoteHead> change) {
		return Attempts.retry("changing note '%s'".formatted(noteId), () -> {
			MetadataEntry<NoteHead> head = this.repository.requireHead(noteId);
			NoteHead next = change.apply(head);
			if (next.equals(head.value())) {
				return Optional.of(new NoteChange(noteId, head.modRevision()));
			}
			return commit(whenUnchanged(head).thenPut(head.key(), next), NoteEvent.of(type, noteId));
		});
	}

	static Transaction whenUnchanged(MetadataEntry<?> entry) {
		return and(Transaction.create(), entry);
	}

	static Transaction and(Transaction transaction, MetadataEntry<?> entry) {
		return transaction.and(entry.key()).isUnchanged(entry);
	}

	/**
	 * Starts a transaction that succeeds only if the note's head and all of its
	 * paragraphs are unchanged since they were read.
	 */
	static Transaction whenUnchanged(StoredNote note) {
		Transaction transaction = whenUnchanged(note.head());
		for (MetadataEntry<StoredParagraph> paragraph : note.paragraphs().values()) {
			transaction = and(transaction, paragraph);
		}
		return transaction;
	}

	static void checkCount(List<?> paragraphs) {
		if (paragraphs.size() > MAX_PARAGRAPHS) {
			throw new NotAppliedException(Reason.LIMIT_EXCEEDED,
					("The note would have %s paragraphs, which exceeds the limit of %s. Move some of the "
							+ "content to another note.")
						.formatted(paragraphs.size(), MAX_PARAGRAPHS),
					null);
		}
	}

}
