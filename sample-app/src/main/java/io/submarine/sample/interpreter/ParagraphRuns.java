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
import org.jspecify.annotations.Nullable;

import org.springframework.stereotype.Component;

/**
 * Requests and cancels paragraph runs. The status and output of a run are stored in the
 * paragraph, and each update publishes a note event.
 * <p>
 * This class is thread-safe. Its methods block for a few round trips to the cluster, but
 * do not wait for the run to finish. Cluster failures are thrown as a
 * {@link io.submarine.cluster.ClusterException}.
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
	 * Requests a run of the paragraph's current text. Does nothing if the paragraph
	 * already has a run that is waiting or in progress.
	 * @param cluster the cluster that stores the note
	 * @param noteId the note ID
	 * @param paragraphId the paragraph ID
	 * @param requestId an ID with which a repeated request starts no second run, or
	 * {@code null}
	 * @throws io.submarine.sample.web.NotFoundException if the paragraph does not exist
	 * @throws io.submarine.sample.web.BadRequestException if the paragraph specifies an
	 * unsupported language
	 */
	public void run(Cluster cluster, String noteId, String paragraphId, @Nullable String requestId) {
		try {
			new Runs(cluster).request(noteId, paragraphId, requestId, (paragraph) -> toRun(noteId, paragraph));
		}
		finally {
			// Check for a waiting run even after an exception, because a request with an
			// unknown outcome may have been stored.
			this.interpreters.ensureForWaitingRun(cluster, noteId, paragraphId);
		}
	}

	private Run toRun(String noteId, Paragraph paragraph) {
		ParagraphCode code = ParagraphCode.of(paragraph.text());
		String groupId = code.groupId();
		return new Run(noteId, paragraph.id(), (groupId != null) ? groupId : this.settings.defaultGroup(),
				code.language(), code.code(), null);
	}

	/**
	 * Cancels the paragraph's run, if it has one. A waiting run is canceled immediately.
	 * For a run in progress, this method sends an event that asks the interpreter to
	 * cancel the run.
	 * @param cluster the cluster that stores the note
	 * @param noteId the note ID
	 * @param paragraphId the paragraph ID
	 */
	public void cancel(Cluster cluster, String noteId, String paragraphId) {
		Runs runs = new Runs(cluster);
		Optional<MetadataEntry<Run>> found = runs.find(noteId, paragraphId);
		if (found.isPresent() && found.get().value().isWaiting()) {
			runs.end(found.get(), ParagraphStatus.ABORT, null);
			// Read the run again. It still exists if an interpreter claimed it before it
			// could be canceled.
			found = readAfterChange(paragraphId, () -> runs.find(noteId, paragraphId));
		}
		found.ifPresent((run) -> {
			try {
				cluster.events().send(run.value().groupId(), new RunCancelled(noteId, paragraphId, run.modRevision()));
			}
			catch (NotAppliedException ex) {
				// MEMBER_NOT_FOUND means that the interpreter has left the cluster. That
				// can be ignored, because RunKeeper ends the runs of such interpreters.
				if (ex.reason() != Reason.MEMBER_NOT_FOUND) {
					throw ex;
				}
			}
		});
	}

	/**
	 * Performs a read that follows a write, and converts a read failure to an
	 * {@link OutcomeUnknownException}. Otherwise the error response would report
	 * {@code NOT_APPLIED}, even though the write may have been applied.
	 */
	static <T> T readAfterChange(String paragraphId, Supplier<T> read) {
		try {
			return read.get();
		}
		catch (ReadFailedException ex) {
			throw new OutcomeUnknownException(
					("The request to run or cancel paragraph '%s' may have been applied, but the paragraph's "
							+ "current state could not be read")
						.formatted(paragraphId),
					null, ex);
		}
	}

}
