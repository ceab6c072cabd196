package io.submarine.sample.interpreter;

import java.util.Optional;
import java.util.function.Supplier;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.sample.note.Paragraph;
import io.submarine.sample.note.ParagraphStatus;

import org.springframework.stereotype.Component;

/**
 * Runs paragraphs of notes. The status and output of a run are stored in the note, which
 * publishes events. Thread-safe. Methods block for some round trips, but not for the run,
 * and throw the exceptions of the cluster.
 */
@Component
public class ParagraphRuns {

	private final Interpreters interpreters;

	private final InterpreterSettings settings;

	ParagraphRuns(Interpreters interpreters, InterpreterSettings settings) {
		this.interpreters = interpreters;
		this.settings = settings;
	}

	/**
	 * Requests a run of a paragraph with its present text. Does nothing if a run is
	 * already requested or in progress.
	 * @param cluster the cluster of the note
	 * @param noteId the note
	 * @param paragraphId the paragraph
	 * @throws io.submarine.sample.web.NotFoundException if there is no such paragraph
	 * @throws io.submarine.sample.web.BadRequestException if it names an unknown
	 * interpreter
	 */
	public void run(Cluster cluster, String noteId, String paragraphId) {
		try {
			new Runs(cluster).request(noteId, paragraphId, (paragraph) -> toRun(noteId, paragraph));
		}
		finally {
			// Also if the outcome of the request is unknown.
			this.interpreters.attend(cluster, noteId, paragraphId);
		}
	}

	private Run toRun(String noteId, Paragraph paragraph) {
		ParagraphCode code = ParagraphCode.of(paragraph.text());
		String groupId = code.groupId();
		return new Run(noteId, paragraph.id(), (groupId != null) ? groupId : this.settings.defaultGroup(),
				code.language(), code.code(), null);
	}

	/**
	 * Cancels the run of a paragraph, if there is one. A waiting run ends at once, any
	 * other is ended by its interpreter.
	 * @param cluster the cluster of the note
	 * @param noteId the note
	 * @param paragraphId the paragraph
	 */
	public void cancel(Cluster cluster, String noteId, String paragraphId) {
		Runs runs = new Runs(cluster);
		Optional<MetadataEntry<Run>> found = runs.find(noteId, paragraphId);
		if (found.isPresent() && found.get().value().isWaiting()) {
			runs.end(found.get(), ParagraphStatus.ABORT, null);
			// Unless its interpreter has taken it meanwhile, there is none now.
			found = readAfterChange(paragraphId, () -> runs.find(noteId, paragraphId));
		}
		found.ifPresent((run) -> {
			try {
				cluster.events().send(run.value().groupId(), new RunCancelled(noteId, paragraphId, run.modRevision()));
			}
			catch (NotAppliedException ex) {
				// The interpreter has left, and its runs are ended for that reason.
				if (ex.reason() != Reason.MEMBER_NOT_FOUND) {
					throw ex;
				}
			}
		});
	}

	/** A failed read would be reported as a request that has changed nothing. */
	static <T> T readAfterChange(String paragraphId, Supplier<T> read) {
		try {
			return read.get();
		}
		catch (ReadFailedException ex) {
			throw new OutcomeUnknownException(
					"The run of paragraph '%s' may have changed, but cannot be read now".formatted(paragraphId), null,
					ex);
		}
	}

}
