package io.submarine.cluster.internal.job;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.client.feed.PrefixReader;
import io.submarine.cluster.internal.job.JobStore.Stored;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.support.caller.CallSiteWarning;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.job.ClusterJobs;
import io.submarine.cluster.job.JobInfo;
import org.slf4j.Logger;

/**
 * Implements {@link ClusterJobs} by storing instructions in the job records. It does not
 * use the {@link Jobs} loop, which application code can block. Thread-safe.
 */
public final class JobControl implements ClusterJobs {

	private static final Logger logger = Loggers.get(Jobs.class);

	private final Jobs jobs;

	private final String application;

	private final ClusterClient client;

	private final Loop loop;

	private final CallSiteWarning transactionWarning = new CallSiteWarning(Jobs.class);

	public JobControl(Jobs jobs, String application) {
		this.application = application;
		this.jobs = jobs;
		this.client = jobs.client;
		this.loop = this.client.scheduler().newLoop("the job operations", this.client.ownTasks());
	}

	@Override
	public List<JobInfo> list() {
		awaitClient();
		String what = "list jobs";
		Query query = Query.newBuilder().setList(ListQuery.newBuilder().setPrefix(Keys.JOBS)).build();
		PrefixReader reader = new PrefixReader(this.client);
		return ReplyReader
			.ofRead(what, reader.read(what, query, this.jobs.timeout), (reply) -> reply.getList().getEntriesList())
			.await()
			.stream()
			.flatMap((entry) -> Stream.ofNullable(JobRecord.parse(entry.getValue().toByteArray())))
			.map(JobRecord::toInfo)
			.sorted(Comparator.comparing(JobInfo::name))
			.toList();
	}

	@Override
	public Optional<JobInfo> find(String name) {
		if (name.isEmpty()) {
			return Optional.empty();
		}
		awaitClient();
		return ReplyReader
			.ofRead("read job '" + name + "'", store(qualified(name)).read(),
					(stored) -> Optional.ofNullable(stored.record()))
			.await()
			.map(JobRecord::toInfo);
	}

	@Override
	public void runNow(String name) {
		await(qualified(name), Instruction.RUN);
		logger.info("A manual run of job '{}' was requested", name);
	}

	@Override
	public void pause(String name) {
		await(qualified(name), Instruction.PAUSE);
		logger.info("Job '{}' is paused on all instances", name);
	}

	@Override
	public void resume(String name) {
		await(qualified(name), Instruction.RESUME);
		logger.info("Job '{}' is resumed", name);
	}

	private String qualified(String name) {
		return (name.isEmpty() || name.contains("/")) ? name : this.application + "/" + name;
	}

	private void awaitClient() {
		this.client.startIfNew();
		this.client.startupWait().await(false);
	}

	private void await(String name, Instruction instruction) {
		awaitClient();
		if (instruction != Instruction.PAUSE && CallingThread.isInTransaction()) {
			this.transactionWarning.log("Job '{}' was told to run or resume inside a database transaction. The "
					+ "job can start before the commit and miss the changes of the transaction, and a rollback does "
					+ "not undo the request. Call ClusterJobs after the commit, for example in a "
					+ "@TransactionalEventListener method.", "%.400s".formatted(name));
		}
		try {
			ReplyReader.ofWrite("change job '" + name + "'", submit(name, instruction), (record) -> record).await();
		}
		catch (ReadFailedException ex) {
			throw new NotAppliedException(Reason.NO_QUORUM,
					"Job '%.400s' was not changed. Cause: %s".formatted(name, ex.getMessage()), ex);
		}
	}

	/**
	 * Stores an instruction without blocking.
	 * @return a future with the record that contains the instruction
	 */
	public CompletableFuture<JobRecord> submit(String name, Instruction instruction) {
		if (name.isEmpty()) {
			throw unknown(name);
		}
		JobTimer local = this.jobs.timer(name);
		Instant now = (local != null) ? local.job().clock().instant()
				: Instant.ofEpochMilli(this.loop.clock().wallMillis());
		// Directly after startup, the election leader may not have created the record
		// yet.
		JobRecord first = (local != null) ? JobRecord.first(local.job(), local.group.electionName(), now) : null;
		JobStore store = store(name);
		long deadline = this.loop.clock().nanoTime() + this.jobs.timeout.toNanos();
		return store.read().thenCompose((stored) -> update(store, stored, now, deadline, (current) -> {
			JobRecord record = (current.record() != null) ? current.record() : first;
			if (record == null) {
				throw unknown(name);
			}
			if (instruction == Instruction.RUN && local == null && record.control().disabled() != null) {
				throw new NotAppliedException(Reason.INVALID_REQUEST,
						("Job '%s' cannot run because it was removed, or is disabled with the cron expression '-'. To run a job "
								+ "only manually, give it a schedule and pause it.")
							.formatted(name),
						null);
			}
			return record.with(switch (instruction) {
				case RUN -> record.control().request(now);
				case PAUSE -> record.control().pause();
				case RESUME -> record.control().resume(now);
			});
		}));
	}

	/**
	 * Retries after a conflict, but never after an unknown outcome. The requested run may
	 * already have started in that case, so a retry would request a second run.
	 */
	private CompletableFuture<JobRecord> update(JobStore store, Stored current, Instant now, long deadline,
			Function<Stored, JobRecord> change) {
		JobRecord changed = change.apply(current);
		if (changed.equals(current.record())) {
			return CompletableFuture.completedFuture(changed);
		}
		return store.replace(current, changed, now, null, () -> false).thenCompose((stored) -> {
			if (stored.written()) {
				return CompletableFuture.completedFuture(changed);
			}
			if (this.loop.clock().nanoTime() - deadline > 0) {
				throw new NotAppliedException(Reason.CONDITION_FAILED,
						("Job '%s' was not changed within %s ms (submarine.cluster.operation-timeout) because "
								+ "its record was modified concurrently. Try again.")
							.formatted(changed.name(), this.jobs.timeout.toMillis()),
						null);
			}
			return update(store, stored, now, deadline, change);
		});
	}

	private JobStore store(String name) {
		return new JobStore(this.client, this.loop, this.jobs.timeout, name);
	}

	private static NotAppliedException unknown(String name) {
		return new NotAppliedException(Reason.INVALID_REQUEST,
				("The cluster has no job named '%.400s'. Job names have the form <spring.application.name>/<bean name>.<method name> "
						+ "or <spring.application.name>/<registered name>. "
						+ "A job is not known until an instance has enabled it, so during startup, "
						+ "use an ApplicationRunner instead of @PostConstruct.")
					.formatted(name),
				null);
	}

	/**
	 * What an operator can tell a job to do.
	 */
	public enum Instruction {

		RUN, PAUSE, RESUME

	}

}
