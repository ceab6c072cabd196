package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.job.JobRun;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

/**
 * Restores the record of an hourly job that last ran at 01:00, and starts the job at
 * 02:05.
 */
class JobsAfterDataLossTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private static final Duration HOUR = Duration.ofHours(1);

	private static final Map<String, Schedule> SCHEDULES = Map.of("cron",
			new Schedule.Cron("hourly", (time) -> time.truncatedTo(ChronoUnit.HOURS).plus(HOUR)), "rate",
			new Schedule.FixedRate(HOUR, Duration.ZERO), "delay", new Schedule.FixedDelay(HOUR, Duration.ZERO));

	private final StateMachineClient cluster = new StateMachineClient();

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private final TicketLocks locks = new TicketLocks(this.cluster, () -> "a", HOUR, LIMIT, (event) -> {
	});

	private final ClusterClient client = mock(ClusterClient.class, delegatesTo(this.cluster));

	private final Jobs jobs = new Jobs(this.client, this.locks, () -> "a", LIMIT, HOUR, HOUR, 8);

	@AfterEach
	void stop() {
		assertThat(CompletableFuture.allOf(this.locks.resign(), this.jobs.runsEnded())).succeedsWithin(LIMIT);
		this.locks.stop();
		this.threads.shutdownNow();
		this.cluster.stop();
	}

	@ParameterizedTest
	@CsvSource(useHeadersInDisplayName = true, textBlock = """
			schedule, takeover, requested, runs, missed, next
			cron,     02:01,    ,          0,    1,      03:00
			rate,     02:01,    ,          0,    1,      03:00
			delay,    02:01,    ,          0,    1,      03:01
			cron,     01:59,    ,          1,    0,      03:00
			rate,     01:59,    ,          1,    0,      03:00
			delay,    01:59,    ,          1,    0,      03:05
			cron,     02:01,    01:58,     0,    1,      03:00
			rate,     02:01,    02:03,     1,    1,      03:00
			cron,     02:06,    ,          0,    1,      03:00
			cron,     23:00,    ,          1,    0,      03:00
			""")
	void runsDueBeforeARecoveryWithPossibleDataLossAreSkippedAndCountedAsMissed(String schedule, String takeover,
			String requested, int runs, int missed, String next) {
		AtomicInteger started = new AtomicInteger();
		Job job = new Job("job", SCHEDULES.get(schedule), InstantSource.fixed(at("02:05")),
				(attempt) -> this.threads.execute(() -> attempt.run(started::incrementAndGet)), 1);
		Instant last = at("01:00");
		JobRecord record = JobRecord.first(job, "", last)
			.startRun(new JobRun(last, last, last, JobRun.Outcome.SUCCEEDED, null, null, "b", 1, false, 1))
			.following(job.schedule());
		if (requested != null) {
			record = record.with(record.control().request(at(requested)));
		}
		put(Keys.JOBS + "job", ByteString.copyFrom(record.toJson()));
		recordDataLoss(ByteString.copyFromUtf8("{\"takeoverMillis\":%s}".formatted(at(takeover).toEpochMilli())));
		this.jobs.checkDataLoss();
		this.locks.joinElections();
		this.jobs.add(List.of(job));
		JobStore store = new JobStore(this.cluster, this.jobs.loop, LIMIT, "job");
		JobRecord stored = await().atMost(LIMIT)
			.until(() -> store.read().join().record(), (found) -> at(next).equals(found.next()) && !found.isRunning());
		assertThat(stored.missed()).isEqualTo(missed);
		assertThat(stored.control().requested()).isNull();
		assertThat(started).hasValue(runs);
	}

	/**
	 * Stubs the entry, because only a takeover can write it.
	 */
	private void recordDataLoss(ByteString value) {
		QueryReply reply = QueryReply.newBuilder()
			.setGet(GetResult.newBuilder().setEntry(Entry.newBuilder().setValue(value).setModRevision(2)))
			.build();
		doReturn(CompletableFuture.completedFuture(reply)).when(this.client)
			.query(any(), argThat((query) -> query.getGet().getKey().equals(Keys.POSSIBLE_DATA_LOSS)), any());
	}

	private void put(String key, ByteString value) {
		Transaction.Builder transaction = Transaction.newBuilder()
			.addSuccess(Operation.newBuilder().setPut(Put.newBuilder().setKey(key).setValue(value)));
		this.cluster.write("put", Command.newBuilder().setTransaction(transaction).setReservedKeys(true).build(), LIMIT)
			.join();
	}

	private static Instant at(String time) {
		return Instant.parse("2026-01-01T" + time + ":00Z");
	}

}
