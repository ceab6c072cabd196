package io.submarine.sample.interpreter;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.workbench.NoteEventType;
import io.submarine.sample.note.Notes;
import io.submarine.sample.note.Paragraph;
import io.submarine.sample.note.ParagraphStatus;
import io.submarine.sample.note.RunStep;
import io.submarine.sample.note.RunSteps;
import io.submarine.sample.web.NotFoundException;
import org.jspecify.annotations.Nullable;

/**
 * All requested and active runs of a cluster. Each step is one transaction with the
 * status of the paragraph, and is applied only if the run is unchanged. So only one of
 * several callers succeeds. Blocks, and throws the exceptions of the cluster.
 */
final class Runs {

	private static final String PREFIX = "runs/";

	private static final String CLIENTS = "_cluster/interpreters/";

	private final Cluster cluster;

	private final RunSteps steps;

	Runs(Cluster cluster) {
		this.cluster = cluster;
		this.steps = new Notes(cluster.metadata()).runSteps();
	}

	/** All runs, in the order of their requests. */
	List<MetadataEntry<Run>> all() {
		return this.cluster.metadata()
			.list(PREFIX, Run.class)
			.entries()
			.stream()
			.sorted(Comparator.comparingLong(MetadataEntry::createRevision))
			.toList();
	}

	Optional<MetadataEntry<Run>> find(String noteId, String paragraphId) {
		return this.cluster.metadata().getEntry(key(noteId, paragraphId), Run.class);
	}

	/** Whether a group has an interpreter now, whatever the directory shows. */
	boolean hasInterpreter(String groupId) {
		return this.cluster.metadata().get(CLIENTS + groupId, byte[].class).isPresent();
	}

	/** Requests a run, unless there is one. */
	void request(String noteId, String paragraphId, Function<Paragraph, Run> wanted) {
		this.steps.take(noteId, paragraphId, (paragraph) -> {
			if (find(noteId, paragraphId).isPresent()) {
				return Optional.empty();
			}
			Run run = wanted.apply(paragraph);
			Transaction asked = Transaction.when(key(noteId, paragraphId))
				.isAbsent()
				.thenPut(key(noteId, paragraphId), run)
				.thenPublish(new RunRequested(run.groupId()));
			return Optional.of(new RunStep(NoteEventType.RUN_PARAGRAPH, ParagraphStatus.PENDING, null, asked));
		});
	}

	/**
	 * Starts a run as the interpreter of its group. May be repeated if the outcome was
	 * unknown.
	 * @param by the process that executes the run
	 * @return the run after this step; none if it must not be executed
	 */
	Optional<MetadataEntry<Run>> take(MetadataEntry<Run> run, String by) {
		String groupId = run.value().groupId();
		step(run,
				(paragraph, when) -> hasInterpreter(groupId)
						? Optional.of(new RunStep(NoteEventType.PARAGRAPH_UPDATE_OUTPUT, ParagraphStatus.RUNNING, null,
								when.and(CLIENTS + groupId).isPresent().thenPut(run.key(), run.value().taken(by))))
						: Optional.empty());
		return find(run.value().noteId(), run.value().paragraphId())
			.filter((found) -> by.equals(found.value().takenBy()));
	}

	/** Whether a run must continue: neither the run nor its paragraph was removed. */
	boolean isWanted(MetadataEntry<Run> run) {
		return isThere(run) && this.steps.isThere(run.value().noteId(), run.value().paragraphId());
	}

	/**
	 * Stores the output of a run.
	 * @return false if the run must not continue
	 */
	boolean show(MetadataEntry<Run> run, String result) {
		return step(run, (paragraph, when) -> Optional
			.of(new RunStep(NoteEventType.PARAGRAPH_UPDATE_OUTPUT, ParagraphStatus.RUNNING, result, when)));
	}

	/** Ends a run that has not ended yet. */
	void end(MetadataEntry<Run> run, ParagraphStatus status, @Nullable String result) {
		step(run, (paragraph, when) -> Optional
			.of(new RunStep(NoteEventType.PARAGRAPH_UPDATE_OUTPUT, status, result, when.thenDelete(run.key()))));
	}

	/** Ends a run whose interpreter has left, and keeps its output. */
	void endLost(MetadataEntry<Run> run, boolean succeeded) {
		String groupId = run.value().groupId();
		step(run, (paragraph, when) -> {
			if (!succeeded && hasInterpreter(groupId)) {
				return Optional.empty();
			}
			Transaction ended = (succeeded ? when : when.and(CLIENTS + groupId).isAbsent()).thenDelete(run.key());
			String shown = (paragraph.result() != null) ? paragraph.result() : "";
			return Optional.of(new RunStep(NoteEventType.PARAGRAPH_UPDATE_OUTPUT, ParagraphStatus.ERROR, shown
					+ "Interpreter '%s' ended during this run. Its definitions are lost; the next run uses a new one\n"
						.formatted(groupId),
					ended));
		});
	}

	private boolean step(MetadataEntry<Run> run, Step step) {
		Run known = run.value();
		try {
			return this.steps
				.take(known.noteId(), known.paragraphId(),
						(paragraph) -> isThere(run) ? step.of(paragraph, Transaction.when(run.key()).isUnchanged(run))
								: Optional.empty())
				.isPresent();
		}
		catch (NotFoundException ex) {
			// The paragraph was removed, so the run is deleted, too.
			this.cluster.metadata()
				.commit(Transaction.when(run.key()).isUnchanged(run).thenDelete(run.key()).otherwiseGet(run.key()));
			return false;
		}
	}

	private boolean isThere(MetadataEntry<Run> run) {
		return find(run.value().noteId(), run.value().paragraphId())
			.filter((found) -> found.modRevision() == run.modRevision())
			.isPresent();
	}

	private static String key(String noteId, String paragraphId) {
		return PREFIX + noteId + "/" + paragraphId;
	}

	private interface Step {

		Optional<RunStep> of(Paragraph paragraph, Transaction when);

	}

}
