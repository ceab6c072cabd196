package io.submarine.cluster.task;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * Describes a list of stages. The tasks of a stage run in parallel, and the next stage
 * starts when all of them have succeeded. A stage without tasks is skipped. Instances are
 * immutable, so each method returns a modified copy.
 *
 * @see ClusterWorkflows
 */
public final class Workflow {

	private final @Nullable String id;

	private final List<List<Task>> stages;

	private final @Nullable Task otherwise;

	private Workflow(@Nullable String id, List<List<Task>> stages, @Nullable Task otherwise) {
		this.id = id;
		this.stages = stages;
		this.otherwise = otherwise;
	}

	/**
	 * Creates a workflow with its first stage.
	 * @param stage the tasks
	 * @return the workflow
	 */
	public static Workflow of(Task... stage) {
		return of(List.of(stage));
	}

	/**
	 * Creates a workflow with its first stage.
	 * @param stage the tasks
	 * @return the workflow
	 */
	public static Workflow of(Collection<Task> stage) {
		return new Workflow(null, List.of(), null).then(stage);
	}

	/**
	 * Appends a stage. The delays of its tasks start with the stage.
	 * @param stage the tasks
	 * @return the modified workflow
	 */
	public Workflow then(Task... stage) {
		return then(List.of(stage));
	}

	/**
	 * Appends a stage. The delays of its tasks start with the stage.
	 * @param stage the tasks
	 * @return the modified workflow
	 */
	public Workflow then(Collection<Task> stage) {
		return stage.isEmpty() ? this : new Workflow(this.id,
				Stream.concat(this.stages.stream(), Stream.of(List.copyOf(stage))).toList(), this.otherwise);
	}

	/**
	 * Sets the task that is enqueued when the workflow stops running without success,
	 * because it has failed, or was canceled or deleted. That happens atomically, and
	 * again only if a retry has revived the workflow. The task can read
	 * {@link TaskContext#workflowId()} and, unless the workflow was deleted, its results.
	 * It belongs to no stage, and does not affect the workflow's state.
	 * @param task the task, whose delay starts when it is enqueued
	 * @return the modified workflow
	 */
	public Workflow otherwise(Task task) {
		return new Workflow(this.id, this.stages, Objects.requireNonNull(task, "'task' must not be null"));
	}

	/**
	 * Returns the task that follows a failure or a cancellation.
	 * @return the task, or {@code null} if none was set
	 */
	public @Nullable Task otherwise() {
		return this.otherwise;
	}

	/**
	 * Sets the ID, which identifies the workflow within the application. Without an ID,
	 * the workflow gets a random ID each time that it is started.
	 * @param value the ID
	 * @return the modified workflow
	 */
	public Workflow id(String value) {
		return new Workflow(Objects.requireNonNull(value, "'id' must not be null"), this.stages, this.otherwise);
	}

	/**
	 * Returns the ID.
	 * @return the ID, or {@code null} if none was set
	 */
	public @Nullable String id() {
		return this.id;
	}

	/**
	 * Returns the stages.
	 * @return an immutable list of the stages that have tasks
	 */
	public List<List<Task>> stages() {
		return this.stages;
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof Workflow that && Objects.equals(this.id, that.id) && this.stages.equals(that.stages)
				&& Objects.equals(this.otherwise, that.otherwise);
	}

	@Override
	public int hashCode() {
		return Objects.hash(this.id, this.stages, this.otherwise);
	}

	@Override
	public String toString() {
		return "workflow" + ((this.id != null) ? " '" + this.id + "'" : "") + " with " + this.stages.size() + " stages";
	}

}
