package io.submarine.cluster.internal.task;

import java.util.List;
import java.util.Optional;

import org.slf4j.Logger;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskSelection;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.support.caller.CallSiteWarning;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.job.ClusterJobs;
import io.submarine.cluster.job.JobInfo;

/**
 * Implements {@link ClusterJobs}. Each call first waits for this instance's earlier
 * registrations, reschedulings and removals. Thread-safe.
 */
public final class JobTemplate implements ClusterJobs {

	private static final Logger logger = Loggers.get(ClusterJobs.class);

	private final TaskEngine engine;

	private final TaskCalls calls;

	private final CallSiteWarning transactionWarning = new CallSiteWarning(ClusterJobs.class);

	public JobTemplate(TaskEngine engine) {
		this.engine = engine;
		this.calls = engine.calls;
	}

	@Override
	public List<JobInfo> list() {
		this.calls.await("list jobs", this.engine::flush);
		return views(Query.Consistency.LINEARIZABLE).stream().map(TaskViews::job).toList();
	}

	/** Returns all jobs in the order of their names. */
	public List<TaskView> views(Query.Consistency consistency) {
		TaskSelection all = TaskSelection.newBuilder().setWithRuns(true).build();
		return this.calls.await("list jobs", () -> this.calls.select(all, consistency));
	}

	@Override
	public Optional<JobInfo> find(String name) {
		return view(name).map(TaskViews::job);
	}

	public Optional<TaskView> view(String name) {
		if (name.isEmpty() || name.length() > TaskKeys.MAX_NAME_LENGTH) {
			return Optional.empty();
		}
		TaskKey key = TaskKeys.job(this.engine.settings().qualify(name));
		this.calls.await("read " + TaskKeys.describe(key), this.engine::flush);
		TaskSelection selection = TaskSelection.newBuilder().addKeys(key).setWithRuns(true).build();
		return this.calls
			.await("read " + TaskKeys.describe(key), () -> this.calls.select(selection, Query.Consistency.LINEARIZABLE))
			.stream()
			.findFirst();
	}

	@Override
	public void runNow(String name) {
		change(name, Action.RUN_NOW);
		logger.info("A manual run of job '{}' was requested", name);
	}

	@Override
	public void pause(String name) {
		change(name, Action.PAUSE);
		logger.info("Job '{}' is paused on all instances", name);
	}

	@Override
	public void resume(String name) {
		change(name, Action.RESUME);
		logger.info("Job '{}' is resumed", name);
	}

	private void change(String name, Action action) {
		if ((action == Action.RUN_NOW || action == Action.RESUME) && CurrentTransaction.frame() != null) {
			this.transactionWarning.log("Job '{}' was told to run or resume inside a database transaction. The "
					+ "job can start before the commit and miss the changes of the transaction, and a rollback does "
					+ "not undo the request. Call ClusterJobs after the commit, for example in a "
					+ "@TransactionalEventListener method.", "%.400s".formatted(name));
		}
		TaskKey key = TaskKeys.job(this.engine.settings().qualify(name));
		try {
			if (view(name).isEmpty()) {
				throw rejected(("The cluster has no job named '%.400s'. Job names have the form "
						+ "<spring.application.name>/<bean name>.<method name> or <spring.application.name>/<registered "
						+ "name>. A job is not known until an instance has registered it, so during startup, use an "
						+ "ApplicationRunner instead of @PostConstruct.")
					.formatted(key.getId()));
			}
		}
		catch (ReadFailedException ex) {
			throw new NotAppliedException(Reason.NO_QUORUM,
					"Job '%.400s' was not changed. Cause: %s".formatted(name, ex.getMessage()), ex);
		}
		String what = "The change of " + TaskKeys.describe(key);
		TaskEdit.Builder edit = TaskEdit.newBuilder().setAction(action).setKey(key);
		ReplyReader.ofWrite(what, this.calls.write(what, Command.newBuilder().setTaskEdit(edit)), (reply) -> reply)
			.await();
	}

	private static NotAppliedException rejected(String message) {
		return new NotAppliedException(Reason.INVALID_REQUEST, message, null);
	}

}
