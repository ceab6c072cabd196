package io.submarine.cluster.internal.state;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.protocol.Registration;
import io.submarine.cluster.internal.protocol.SnapshotRecord;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskClaim;
import io.submarine.cluster.internal.protocol.TaskHead;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskPolicy;

/**
 * The tasks, jobs and workers of a state. Immutable.
 *
 * @param head the counters
 * @param tasks the tasks and jobs
 * @param queues the index of each queue of jobs, and below the third format level also of
 * each type. The orphaned jobs have the queue with the empty name
 * @param fair the index of the types and workflows from the third format level on
 * @param workers the registrations and claims
 * @param queuedBytes the memory usage of the tasks in {@code queues}, without jobs
 * @param jobBytes the memory usage of jobs, which counts toward the store size limit
 */
record TaskStore(TaskHead head, TreePMap<TaskKey, StoredTask> tasks, TreePMap<String, TaskQueue> queues, FairIndex fair,
		TaskWorkers workers, long queuedBytes, long jobBytes) {

	static final TaskStore EMPTY = new TaskStore(TaskHead.getDefaultInstance(), TreePMap.empty(TaskKeys.ORDER),
			TreePMap.empty(), FairIndex.EMPTY, TaskWorkers.EMPTY, 0, 0);

	private static final Pattern CLAIM = Pattern.compile(Pattern.quote(TaskKeys.CLAIMS) + "(\\d{1,18})-(\\d{1,18})");

	/** Returns whether the rules of the third format level apply. */
	boolean isFair() {
		return this.workers.independent();
	}

	boolean isFair(TaskKey task) {
		return isFair() && !TaskKeys.isJob(task);
	}

	/** Returns this store with the index that a format level calls for. */
	TaskStore atLevel(int level) {
		if (isFair() || !FormatLevel.THIRD.appliesAt(level)) {
			return this;
		}
		TaskStore store = new TaskStore(this.head, EMPTY.tasks, EMPTY.queues, FairIndex.EMPTY,
				this.workers.asIndependent(), 0, 0);
		for (StoredTask task : this.tasks.values()) {
			store = store.with(task);
		}
		return store;
	}

	/** Returns the memory usage of all tasks and workflows, without jobs. */
	long taskBytes() {
		return this.queuedBytes + this.fair.usage().total() + this.fair.usage().history();
	}

	/** Returns the memory usage that is compared with the quota of tasks. */
	long quotaBytes(Limits limits) {
		return this.queuedBytes + this.fair.usage().used(Quotas.maxTaskBytes(limits));
	}

	/** Returns the first of the {@linkplain #unfinished unfinished} tasks with a key. */
	@Nullable StoredTask find(TaskKey key) {
		return unfinished(key).findFirst().orElse(null);
	}

	/**
	 * Returns the tasks with a key that were not canceled and have not succeeded. A key
	 * without a number also finds the tasks that have one.
	 */
	Stream<StoredTask> unfinished(TaskKey key) {
		TaskKey last = (key.getNumber() == 0) ? key.toBuilder().setNumber(Long.MAX_VALUE).build() : key;
		return this.tasks.subMap(key, true, last, true)
			.values()
			.stream()
			.filter((task) -> !task.getCanceled() && !task.getPart().getSucceeded());
	}

	/** Returns the task with the given key, which must exist. */
	StoredTask get(TaskKey key) {
		return Objects.requireNonNull(this.tasks.get(key));
	}

	/** Returns the tasks of a type in the order of their IDs, starting with an ID. */
	Collection<StoredTask> from(String type, String id) {
		return this.tasks.subMap(TaskKeys.of(type, id), true, TaskKeys.of(type + '\0', ""), false).values();
	}

	/** Returns an equal key that shares the name of its type with the other tasks. */
	TaskKey withSharedType(TaskKey key) {
		String name = (isFair() ? this.fair.types() : this.queues).ceilingKey(key.getType());
		return key.getType().equals(name) ? key.toBuilder().setType(name).build() : key;
	}

	TaskQueue queue(String name) {
		TaskQueue queue = this.queues.get(name);
		return (queue != null) ? queue : TaskQueue.empty(isFair() ? 0 : policy(name).getMaxPerGroup());
	}

	/** Returns the policy of a type, which is empty for a queue of jobs. */
	TaskPolicy policy(String type) {
		return this.workers.effective(TaskKeys.of(type, "")).getPolicy();
	}

	static String queueOf(StoredTask task) {
		return TaskKeys.isJob(task.getKey()) ? task.getRecurrence().getQueue() : task.getKey().getType();
	}

	/** Returns the entry that stands for a claim, or null if the claim is not valid. */
	@Nullable Entry claimEntry(String key) {
		Matcher parts = CLAIM.matcher(key);
		TaskKey task = parts.matches()
				? this.workers.claimsOf(Long.parseLong(parts.group(1))).get(Long.valueOf(parts.group(2))) : null;
		TaskClaim claim = (task != null) ? get(task).getClaim() : null;
		return (claim == null || claim.getRevoked()) ? null
				: Entry.newBuilder()
					.setKey(key)
					.setValue(ByteString.copyFromUtf8("{}"))
					.setVersion(1)
					.setCreateRevision(claim.getToken())
					.setModRevision(claim.getToken())
					.setLeaseId(claim.getWorker())
					.build();
	}

	TaskStore with(TaskHead.Builder next) {
		return new TaskStore(next.build(), this.tasks, this.queues, this.fair, this.workers, this.queuedBytes,
				this.jobBytes);
	}

	TaskStore with(FairIndex next) {
		return new TaskStore(this.head, this.tasks, this.queues, next, this.workers, this.queuedBytes, this.jobBytes);
	}

	TaskStore with(FairQueue queue) {
		return with(this.fair.with(queue));
	}

	TaskStore with(StoredTask task) {
		return index(this.tasks.get(task.getKey()), -1, this.tasks).index(task, 1,
				this.tasks.plus(task.getKey(), task));
	}

	TaskStore without(TaskKey key) {
		return index(this.tasks.get(key), -1, this.tasks.minus(key));
	}

	private TaskStore index(@Nullable StoredTask task, int sign, TreePMap<TaskKey, StoredTask> nextTasks) {
		if (task == null) {
			return this;
		}
		long due = TaskTimes.dueAt(task, this.head.getWallOffsetMillis());
		if (isFair(task.getKey())) {
			return new TaskStore(this.head, nextTasks, this.queues, this.fair.change(task, due, sign),
					this.workers.changeClaim(task, sign), this.queuedBytes, this.jobBytes);
		}
		String name = queueOf(task);
		TaskQueue queue = queue(name).change(task, due, sign);
		// A task needs about as much additional memory as two entries.
		long bytes = sign * StoreCost.of(task.getSerializedSize(), 2);
		boolean job = TaskKeys.isJob(task.getKey());
		return new TaskStore(this.head, nextTasks,
				(queue.total() == 0) ? this.queues.minus(name) : this.queues.plus(name, queue), this.fair,
				this.workers.changeClaim(task, sign), this.queuedBytes + (job ? 0 : bytes),
				this.jobBytes + (job ? bytes : 0));
	}

	/**
	 * Replaces or deletes a registration. Below the third format level, it rebuilds the
	 * index of a type whose limit per group has changed, because the index must equal the
	 * one that a snapshot produces.
	 */
	TaskStore register(TaskKey handler, long worker, @Nullable Registration registration) {
		TaskWorkers next = this.workers.replace(handler, worker, registration);
		TreePMap<String, TaskQueue> nextQueues = this.queues;
		TaskQueue present = (isFair() || TaskKeys.isJob(handler)) ? null : this.queues.get(handler.getType());
		int limit = next.effective(handler).getPolicy().getMaxPerGroup();
		if (present != null && present.maxPerGroup() != limit) {
			TaskQueue queue = TaskQueue.empty(limit);
			// Nothing prevents a queue of jobs from having the name of a type.
			Stream<StoredTask> jobs = from("", "").stream().filter((job) -> queueOf(job).equals(handler.getType()));
			for (StoredTask task : Stream.concat(from(handler.getType(), "").stream(), jobs).toList()) {
				queue = queue.change(task, TaskTimes.dueAt(task, this.head.getWallOffsetMillis()), 1);
			}
			nextQueues = nextQueues.plus(handler.getType(), queue);
		}
		return new TaskStore(this.head, this.tasks, nextQueues, this.fair, next, this.queuedBytes, this.jobBytes);
	}

	/** Returns the records of a snapshot, which are none if tasks were never used. */
	Stream<SnapshotRecord.Builder> records() {
		if (this.head.getCounter() == 0) {
			return Stream.empty();
		}
		return Stream.concat(
				Stream.concat(Stream.of(SnapshotRecord.newBuilder().setTaskHead(this.head)),
						this.workers.registrations()
							.values()
							.stream()
							.flatMap(List::stream)
							.map((registration) -> SnapshotRecord.newBuilder().setRegistration(registration))),
				Stream.concat(this.fair.records(),
						this.tasks.values().stream().map((task) -> SnapshotRecord.newBuilder().setTask(task))));
	}

}
