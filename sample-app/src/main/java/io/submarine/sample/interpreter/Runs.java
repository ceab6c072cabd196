package io.submarine.sample.interpreter;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.WriteOptions;
import io.submarine.cluster.workbench.NoteEventType;
import io.submarine.sample.note.Notes;
import io.submarine.sample.note.Paragraph;
import io.submarine.sample.note.ParagraphStatus;
import io.submarine.sample.note.RunStep;
import io.submarine.sample.note.RunSteps;
import io.submarine.sample.web.NotFoundException;
import org.jspecify.annotations.Nullable;

/**
 * Stores the runs that are waiting or in progress, and implements their state
 * transitions.
 * <p>
 * Each transition is a single transaction that also updates the paragraph's status, and
 * it is applied only if the run's entry is unchanged. If several callers attempt a
 * transition concurrently, only one succeeds. Methods block and throw a
 * {@link io.submarine.cluster.ClusterException} if the cluster fails.
 */
final class Runs {

	private static final String PREFIX = "runs/";

	private static final String REQUESTS = "run-requests/";

	private static final String CLIENTS = "_cluster/interpreters/";

	private final Cluster cluster;

	private final RunSteps steps;

	Runs(Cluster cluster) {
		this.cluster = cluster;
		this.steps = new Notes(cluster.metadata()).runSteps();
	}

	/**
	 * Returns all runs in the order in which they were requested.
	 */
	List<MetadataEntry<Run>> all() {
		return this.cluster.metadata()
			.list(PREFIX, Run.class, ReadOptions.skipUnreadable())
			.entries()
			.stream()
			.sorted(Comparator.comparingLong(MetadataEntry::createRevision))
			.toList();
	}

	Optional<MetadataEntry<Run>> find(String noteId, String paragraphId) {
		return this.cluster.metadata().getEntry(key(noteId, paragraphId), Run.class);
	}

	/**
	 * Returns whether an interpreter is currently registered for the group. This uses a
	 * linearizable read, because the local {@code ClusterMembers} may be stale.
	 */
	boolean hasInterpreter(String groupId) {
		return this.cluster.metadata().get(CLIENTS + groupId, byte[].class).isPresent();
	}

	/**
	 * Stores a new waiting run for the paragraph, unless the paragraph already has a run.
	 * The ID of the request is stored with the run and outlives it, because a browser may
	 * repeat the request after the run has ended.
	 */
	void request(String noteId, String paragraphId, @Nullable String requestId, Function<Paragraph, Run> wanted) {
		String request = (requestId != null) ? REQUESTS + requestId : null;
		this.steps.take(noteId, paragraphId, (paragraph) -> {
			if (find(noteId, paragraphId).isPresent()
					|| (request != null && this.cluster.metadata().get(request, byte[].class).isPresent())) {
				return Optional.empty();
			}
			Run run = wanted.apply(paragraph);
			Transaction first = Transaction.when(key(noteId, paragraphId)).isAbsent();
			if (request != null) {
				first = first.thenPut(request, true, WriteOptions.expireAfter(Duration.ofDays(1)));
			}
			Transaction asked = first.thenPut(key(noteId, paragraphId), run)
				.thenPublish(new RunRequested(run.groupId()));
			return Optional.of(new RunStep(NoteEventType.RUN_PARAGRAPH, ParagraphStatus.PENDING, null, asked));
		});
	}

	/**
	 * Claims a waiting run for this interpreter and marks the paragraph as running. This
	 * method is safe to retry after an unknown outcome.
	 * @param by the unique ID of the interpreter process that claims the run
	 * @return the claimed run, or an empty {@code Optional} if the run could not be
	 * claimed and must not be executed
	 */
	Optional<MetadataEntry<Run>> claim(MetadataEntry<Run> run, String by) {
		String groupId = run.value().groupId();
		try {
			step(run, (paragraph, when) -> hasInterpreter(groupId)
					? Optional.of(new RunStep(NoteEventType.PARAGRAPH_UPDATE_OUTPUT, ParagraphStatus.RUNNING, null,
							when.and(CLIENTS + groupId).isPresent().thenPut(run.key(), run.value().taken(by))))
					: Optional.empty());
		}
		catch (NotAppliedException ex) {
			if (ex.reason() != Reason.LIMIT_EXCEEDED) {
				throw ex;
			}
			end(run, ParagraphStatus.ERROR, "The paragraph is too large to run.\n");
		}
		return find(run.value().noteId(), run.value().paragraphId())
			.filter((found) -> by.equals(found.value().takenBy()));
	}

	/**
	 * Returns whether the run should continue, which is the case as long as the run's
	 * entry is unchanged and its paragraph still exists.
	 */
	boolean isWanted(MetadataEntry<Run> run) {
		return exists(run) && this.steps.exists(run.value().noteId(), run.value().paragraphId());
	}

	/**
	 * Stores the output that a run has produced so far.
	 * @return {@code false} if the run should stop because it has already been ended or
	 * its paragraph has been removed
	 */
	boolean storeOutput(MetadataEntry<Run> run, String result) {
		return step(run, (paragraph, when) -> Optional
			.of(new RunStep(NoteEventType.PARAGRAPH_UPDATE_OUTPUT, ParagraphStatus.RUNNING, result, when)));
	}

	/**
	 * Stores the final status and output in the paragraph and deletes the run's entry.
	 * Does nothing if the entry has changed or has been deleted since it was read.
	 */
	void end(MetadataEntry<Run> run, ParagraphStatus status, @Nullable String result) {
		lastStep(run, (paragraph, when) -> Optional
			.of(new RunStep(NoteEventType.PARAGRAPH_UPDATE_OUTPUT, status, result, when.thenDelete(run.key()))));
	}

	/**
	 * Marks a run as failed because its interpreter has left the cluster. The output
	 * produced so far is kept.
	 * @param replaced whether the caller is a new interpreter that has replaced the one
	 * that claimed the run. If {@code false}, the run is ended only if the group has no
	 * interpreter
	 */
	void endLost(MetadataEntry<Run> run, boolean replaced) {
		String groupId = run.value().groupId();
		lastStep(run, (paragraph, when) -> {
			if (!replaced && hasInterpreter(groupId)) {
				return Optional.empty();
			}
			Transaction ended = (replaced ? when : when.and(CLIENTS + groupId).isAbsent()).thenDelete(run.key());
			String shown = (paragraph.result() != null) ? paragraph.result() : "";
			return Optional.of(new RunStep(NoteEventType.PARAGRAPH_UPDATE_OUTPUT, ParagraphStatus.ERROR,
					shown + ("Interpreter '%s' stopped during this run, so its variables and definitions are lost. "
							+ "The next run will use a new interpreter.\n")
						.formatted(groupId),
					ended));
		});
	}

	/**
	 * Ends a run even if its output does not fit into the paragraph. Otherwise, the
	 * interpreter would retry forever, and never start the next run.
	 */
	private void lastStep(MetadataEntry<Run> run, Step step) {
		if (!tryStep(run, step) && !tryStep(run, withResult(step,
				"The output could not be stored because the paragraph is too large or the store is full.\n"))) {
			step(run, withResult(step, null));
		}
	}

	private boolean tryStep(MetadataEntry<Run> run, Step step) {
		try {
			step(run, step);
			return true;
		}
		catch (NotAppliedException ex) {
			if (ex.reason() != Reason.LIMIT_EXCEEDED && ex.reason() != Reason.STORE_FULL) {
				throw ex;
			}
			return false;
		}
	}

	private static Step withResult(Step step, @Nullable String result) {
		return (paragraph, when) -> step.of(paragraph, when)
			.map((next) -> new RunStep(next.type(), next.status(), result, next.with()));
	}

	private boolean step(MetadataEntry<Run> run, Step step) {
		Run known = run.value();
		try {
			return this.steps
				.take(known.noteId(), known.paragraphId(),
						(paragraph) -> exists(run) ? step.of(paragraph, Transaction.when(run.key()).isUnchanged(run))
								: Optional.empty())
				.isPresent();
		}
		catch (NotFoundException ex) {
			// The paragraph has been removed, so delete its run as well.
			this.cluster.metadata()
				.commit(Transaction.when(run.key()).isUnchanged(run).thenDelete(run.key()).otherwiseGet(run.key()));
			return false;
		}
	}

	private boolean exists(MetadataEntry<Run> run) {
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
