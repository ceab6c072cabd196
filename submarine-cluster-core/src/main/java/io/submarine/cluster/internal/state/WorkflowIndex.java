package io.submarine.cluster.internal.state;

import java.util.Set;

import org.pcollections.TreePSet;

import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.StoredWorkflow;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.WorkflowPart;
import io.submarine.cluster.internal.protocol.WorkflowView;

/**
 * A stored workflow with the index of its tasks. Immutable.
 *
 * @param stored the part that a snapshot contains
 * @param steps the tasks in the order of their stages
 * @param open the tasks of the current stage that have neither succeeded nor failed
 * @param failed the tasks that have failed finally
 * @param succeeded the tasks that have succeeded
 * @param heldBytes the memory of the tasks whose stage has not started
 */
record WorkflowIndex(StoredWorkflow stored, TreePSet<Step> steps, int open, int failed, int succeeded, long heldBytes) {

	static WorkflowIndex of(StoredWorkflow stored) {
		return new WorkflowIndex(stored, TreePSet.empty(), 0, 0, 0, 0);
	}

	WorkflowView.State state() {
		return switch (this.stored.getOutcome()) {
			case SUCCEEDED -> WorkflowView.State.SUCCEEDED;
			case CANCELED -> WorkflowView.State.CANCELED;
			default -> (this.open == 0 && this.failed > 0) ? WorkflowView.State.FAILED : WorkflowView.State.RUNNING;
		};
	}

	boolean hasEnded() {
		return this.stored.getOutcome() != StoredWorkflow.Outcome.UNDECIDED;
	}

	/** Returns the memory that counts as unfinished or kept with the whole workflow. */
	long bytes() {
		return StoreCost.of(this.stored.getKey().getSerializedSize(), 2) + this.heldBytes
				+ (this.stored.hasOtherwise() ? TaskUsage.bytesOf(this.stored.getOtherwise()) : 0);
	}

	Set<Step> stage(int stage) {
		TaskKey any = TaskKey.getDefaultInstance();
		return this.steps.subSet(new Step(stage, Long.MIN_VALUE, any), new Step(stage, Long.MAX_VALUE, any));
	}

	WorkflowIndex with(StoredWorkflow next) {
		return new WorkflowIndex(next, this.steps, this.open, this.failed, this.succeeded, this.heldBytes);
	}

	/**
	 * Adds or removes a task.
	 * @param sign 1 to add the task, or -1 to remove it
	 */
	WorkflowIndex change(StoredTask task, int sign) {
		WorkflowPart part = task.getPart();
		Step step = new Step(part.getStage(), task.getSequence(), task.getKey());
		boolean isOpen = !part.getHeld() && !part.getSucceeded() && !task.getFailed();
		return new WorkflowIndex(this.stored, (sign > 0) ? this.steps.plus(step) : this.steps.minus(step),
				this.open + (isOpen ? sign : 0), this.failed + (task.getFailed() ? sign : 0),
				this.succeeded + (part.getSucceeded() ? sign : 0),
				this.heldBytes + (part.getHeld() ? sign * TaskUsage.bytesOf(task) : 0));
	}

	record Step(int stage, long sequence, TaskKey key) implements Comparable<Step> {

		@Override
		public int compareTo(Step other) {
			int order = Integer.compare(this.stage, other.stage);
			return (order != 0) ? order : Long.compare(this.sequence, other.sequence);
		}

	}

}
