package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.lock.Ticket;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.job.JobRun;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads and writes the record of one job in the key-value store. The returned futures
 * complete on the given loop.
 */
final class JobStore {

	private static final Logger logger = Loggers.get(Jobs.class);

	/**
	 * How long a record is retained beyond the job's next scheduled run, or beyond the
	 * last write if no future run is known. This time to live removes the records of jobs
	 * that no longer exist on any instance.
	 */
	private static final Duration RETENTION = Duration.ofDays(30);

	private static final Duration MAX_AHEAD = Duration.ofDays(3_600);

	private static final Duration PAUSE = Duration.ofMillis(200);

	private static final Set<Reason> PERMANENT_FAILURES = Set.of(Reason.STORE_FULL, Reason.LIMIT_EXCEEDED,
			Reason.INVALID_REQUEST, Reason.APPLY_FAILED);

	private final ClusterClient client;

	private final Loop loop;

	private final Duration timeout;

	final String key;

	private final LogLimiter sizeWarning = new LogLimiter();

	JobStore(ClusterClient client, Loop loop, Duration timeout, String job) {
		this.client = client;
		this.loop = loop;
		this.timeout = timeout;
		this.key = Keys.JOBS + Ticket.storedName(job);
	}

	CompletableFuture<Stored> read() {
		return this.client
			.query("get '" + this.key + "'", Query.newBuilder().setGet(Get.newBuilder().setKey(this.key)).build(),
					this.timeout)
			.whenCompleteAsync((reply, failure) -> {
			}, this.loop)
			.thenApply((reply) -> Stored.of(reply));
	}

	/**
	 * Replaces the job record with a compare-and-set operation. The write can be retried
	 * as a new request, without resubmitting the original request ID. If an earlier
	 * attempt was applied, the retry reads back the value that it tried to write. A
	 * delayed duplicate of the write has no effect because its comparison fails.
	 * @param lockKey the key of a lock that must still exist for the write to succeed, or
	 * null for no such condition
	 * @param retry consulted after each transient failure to decide whether to retry
	 * @return the record that is stored after the operation, which can differ from the
	 * given record if a condition failed or the history did not fit
	 */
	CompletableFuture<Stored> replace(Stored expected, JobRecord record, Instant now, @Nullable String lockKey,
			BooleanSupplier retry) {
		return replace(expected, record, now, lockKey, retry, this.timeout.multipliedBy(3));
	}

	/**
	 * Replaces the job record, and retries transient failures for up to the given time.
	 */
	CompletableFuture<Stored> replace(Stored expected, JobRecord record, Instant now, @Nullable String lockKey,
			BooleanSupplier retry, Duration limit) {
		return write(expected, record, now, lockKey, retry, limit).exceptionallyCompose((failure) -> {
			JobRecord smaller = record.withoutHistory();
			if (!isPermanent(failure) || smaller.equals(record)) {
				return CompletableFuture.failedFuture(failure);
			}
			if (this.sizeWarning.once()) {
				logger.warn(
						"The history of job '{}' cannot be stored, so older runs and exception messages are discarded. Cause: {}",
						record.name(), Callbacks.unwrap(failure).getMessage());
			}
			return write(expected, smaller, now, lockKey, retry, limit);
		});
	}

	private CompletableFuture<Stored> write(Stored expected, JobRecord record, Instant now, @Nullable String lockKey,
			BooleanSupplier retry, Duration limit) {
		ByteString value = ByteString.copyFrom(record.toJson());
		Compare.Builder unchanged = Compare.newBuilder().setKey(this.key);
		Transaction.Builder transaction = Transaction.newBuilder()
			.addCompare((expected.value() != null) ? unchanged.setValue(expected.value()) : unchanged.setVersion(0))
			.addSuccess(Operation.newBuilder()
				.setPut(Put.newBuilder().setKey(this.key).setValue(value).setTtlMillis(ttl(record, now).toMillis())));
		if (lockKey != null) {
			transaction
				.addCompare(Compare.newBuilder().setKey(lockKey).setRelation(Compare.Relation.GREATER).setVersion(0));
		}
		Command command = Command.newBuilder().setTransaction(transaction).setReservedKeys(true).build();
		CompletableFuture<Stored> result = new CompletableFuture<>();
		// The record is read separately, because a full store rejects a transaction that
		// returns a large entry.
		send(() -> this.client.write("put '" + this.key + "'", command, this.timeout)
			.thenComposeAsync(
					(reply) -> reply.getTransaction().getSucceeded()
							? CompletableFuture.completedFuture(new Stored(value, record, true, 0)) : read(),
					this.loop),
				this.loop.clock().nanoTime() + limit.toNanos(), retry, result);
		return result;
	}

	private static Duration ttl(JobRecord record, Instant now) {
		if (record.control().paused() && !record.control().removed()) {
			// The job would resume if its record expired.
			return MAX_AHEAD;
		}
		Instant next = record.next();
		Duration ahead = (next != null && next.isAfter(now)) ? Duration.between(now, next) : Duration.ZERO;
		return RETENTION.plus((ahead.compareTo(MAX_AHEAD) < 0) ? ahead : MAX_AHEAD);
	}

	private void send(Supplier<CompletableFuture<Stored>> call, long deadline, BooleanSupplier retry,
			CompletableFuture<Stored> result) {
		var unused = call.get().whenCompleteAsync(Callbacks.logged((stored, failure) -> {
			if (failure == null) {
				result.complete(stored);
			}
			else if (!isPermanent(failure) && deadline - this.loop.clock().nanoTime() > 0 && retry.getAsBoolean()) {
				this.loop.schedule(() -> send(call, deadline, retry, result), PAUSE);
			}
			else {
				result.completeExceptionally(failure);
			}
		}), this.loop);
	}

	/**
	 * Returns whether a failure persists until an operator intervenes, as opposed to a
	 * transient failure such as an unresponsive cluster.
	 */
	static boolean isPermanent(Throwable failure) {
		return Callbacks.unwrap(failure) instanceof NotAppliedException rejected
				&& PERMANENT_FAILURES.contains(rejected.reason());
	}

	/**
	 * The content of a job's entry in the key-value store.
	 *
	 * @param value the raw value, or null if the entry does not exist
	 * @param record the parsed value, or null if the entry does not exist or is not a
	 * valid job record
	 * @param written whether the value is the confirmed result of a write, as opposed to
	 * a value that was read
	 * @param history the ID of the cluster's history in which the value was read, or 0 if
	 * it was written
	 */
	record Stored(@Nullable ByteString value, @Nullable JobRecord record, boolean written, long history) {

		@Nullable JobRun run() {
			return (this.record != null) ? this.record.run() : null;
		}

		boolean isRunning(JobRun run) {
			return this.record != null && this.record.isRunning(run);
		}

		static Stored of(QueryReply reply) {
			GetResult result = reply.getGet();
			ByteString value = result.hasEntry() ? result.getEntry().getValue() : null;
			return new Stored(value, (value != null) ? JobRecord.parse(value.toByteArray()) : null, false,
					reply.getHistory());
		}

	}

}
