package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.state.StoredTasks;
import io.submarine.cluster.internal.task.Handler;
import io.submarine.cluster.internal.task.Run;
import io.submarine.cluster.internal.task.TaskViews;
import io.submarine.cluster.internal.task.UnreadableDataException;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.simulation.TaskSimulation.Instance;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.FinalTaskException;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskCrashedException;
import io.submarine.cluster.task.TaskInfo;
import io.submarine.cluster.task.TaskPostponedException;
import io.submarine.cluster.task.WaitReason.Cause;

import static org.assertj.core.api.Assertions.assertThat;

/** Final failures, postponements, crashes, unreadable data and the log. */
class TaskFailureTests extends TaskScenario {

	private static final String CALLBACK = TaskKeys.callbackType(TYPE);

	private final Logger logger = (Logger) LoggerFactory.getLogger(ClusterTasks.class);

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	@AfterEach
	void restoreTheLog() {
		this.logger.detachAppender(this.log);
		this.logger.setAdditive(true);
		this.logger.setLevel(null);
	}

	private void captureTheLog() {
		this.log.start();
		this.logger.addAppender(this.log);
		this.logger.setAdditive(false);
		this.logger.setLevel(Level.INFO);
	}

	@Test
	void finalExceptionSkipsTheRetriesAndTheCallbackReceivesTheDataAndTheLastRun() {
		this.policy.setMaxRetries(5).setCallback(true);
		handle(TYPE, (run) -> fail(new IllegalStateException("wrapped", new FinalTaskException("declined"))));
		this.tasks.enqueue(task("a"));
		this.sim.advance(10_000);
		assertThat(this.sim.starts).hasSize(1);
		assertThat(this.tasks.find(TYPE, "a").orElseThrow().state()).isEqualTo(TaskInfo.State.FAILED);
		assertThat(this.tasks.findData(CALLBACK, "a", String.class)).contains("a");
		this.policy.clearCallback();
		start(1, CALLBACK);
		TaskInfo failed = TaskViews.failed(run(1).task());
		assertThat(failed.type()).isEqualTo(TYPE);
		assertThat(run(1).task().getCause().getMessage()).contains("wrapped");
		run(1).end(new FinalTaskException("the callback fails"));
		this.sim.advance(1_000);
		assertThat(StoredTasks.of(this.sim.cluster.committed()).values()).hasSize(2).allMatch(StoredTask::getFailed);
	}

	@Test
	void stopFailsATaskWithACallbackEvenIfItsWorkerHasCrashedButCancelDoesNot() {
		this.policy.setMaxRetries(5).setCallback(true);
		enqueue(TYPE, "t", 2);
		Instance worker = start(2);
		run(1);
		worker.kill();
		this.sim.apply(TaskSimulation.edit(Action.STOP, TYPE, "t0"));
		this.tasks.cancel(TYPE, "t1");
		start(2);
		this.sim.advance(15_000);
		assertThat(this.sim.starts).hasSize(2);
		assertThat(stored(TYPE)).singleElement().matches(StoredTask::getFailed);
		assertThat(stored(CALLBACK)).map((task) -> task.getCause().getFailure())
			.containsExactly(CancellationException.class.getName());
	}

	@ParameterizedTest
	@CsvSource({ "org.postgresql.jdbc.PgStatement, 1", "org.springframework.transaction.support.TransactionTemplate, 1",
			"java.net.Socket, 3" })
	void runThatIgnoresItsTimeoutKeepsItsThreadsSlotOnlyWhileItHasAConnection(String hangsIn, int started) {
		Thread hanging = new Thread() {
			@Override
			public StackTraceElement[] getStackTrace() {
				return new StackTraceElement[] { new StackTraceElement(hangsIn, "execute", null, 0) };
			}
		};
		List<Run> runs = new ArrayList<>();
		this.sim.start().engine
			.add(new Handler(TaskSimulation.type(TYPE, this.policy).build(), 1, Duration.ofSeconds(1), (run) -> {
				run.begin(hanging);
				runs.add(run);
			}));
		enqueue(TYPE, "t", 3);
		this.sim.advance(30_000);
		assertThat(runs).hasSize(started);
		assertThat(stored(TYPE)).filteredOn(StoredTask::getFailed).hasSize(started);
		runs.getFirst().end(null);
		this.sim.await("the second run", 500, () -> runs.size() > 1);
	}

	@Test
	void callbacksOfARecurringTaskDoNotPileUp() {
		this.policy.setCallback(true);
		handle(TYPE, (run) -> fail(new IllegalStateException()));
		this.tasks.put(task("a").every(JobSchedule.fixedRate(Duration.ofSeconds(1))));
		run(5);
		assertThat(stored(CALLBACK)).hasSize(1);
	}

	@ParameterizedTest
	@CsvSource({ "1, g0 g0 g1 g2", "2, g0 g1 g2 g0" })
	void postponementUsesNoAttemptAndKeepsTheSlotOnlyToKeepAnOrder(int maxPerGroup, String order) {
		this.policy.setMaxPerGroup(maxPerGroup);
		enqueue(TYPE, "g", 3);
		handle(TYPE, (run) -> (this.sim.starts.size() == 1) ? fail(new TaskPostponedException(Duration.ofSeconds(30)))
				: null);
		this.sim.advance(29_000);
		assertThat(claimed(TYPE)).isEmpty();
		assertThat(stored(TYPE)).hasSize((maxPerGroup == 1) ? 3 : 1);
		awaitNoTasks(4_000);
		assertThat(started()).containsExactly(order.split(" "));
		assertThat(this.sim.starts).allMatch((run) -> run.attempt() == 1);
	}

	@Test
	void lastAttemptOfACrashedTaskWaitsForTheOtherRunsAndThenRunsAlone() {
		crashWith("a");
		Instance worker = start(4, "app/other");
		this.tasks.enqueue(Task.of("app/other", "").id("before"));
		Run before = run(0);
		worker.engine.add(worker.handler(TaskSimulation.type(TYPE, this.policy), null));
		this.sim.advance(1_000);
		this.tasks.enqueue(Task.of("app/other", "").id("after"));
		this.sim.advance(10_000);
		assertThat(started()).containsExactly("before");
		before.end(null);
		this.sim.advance(10_000);
		assertThat(started()).containsExactly("before", "a");
		run(1).end(null);
		assertThat(run(2).id()).isEqualTo("after");
	}

	@Test
	void taskThatHasSurvivedARunIsNoLongerIsolated() {
		crashWith("a");
		Instance worker = start(4, "app/other");
		worker.engine.add(worker.handler(TaskSimulation.type(TYPE, this.policy), null));
		run(0).end(new TaskPostponedException(Duration.ofSeconds(1)));
		this.tasks.enqueue(Task.of("app/other", "").id("long"));
		this.sim.advance(3_000);
		assertThat(started()).containsExactly("a", "long", "a");
	}

	@Test
	void longRunsHoldUpALastAttemptAndALongLastAttemptHoldsUpOthersForThirtySeconds() {
		crashWith("a");
		Instance worker = start(4, "app/other");
		this.tasks.enqueue(Task.of("app/other", "").id("before"));
		run(0);
		worker.engine.add(worker.handler(TaskSimulation.type(TYPE, this.policy), null));
		this.sim.advance(29_000);
		this.tasks.enqueue(Task.of("app/other", "").id("after"));
		assertThat(started()).containsExactly("before");
		this.sim.advance(30_000);
		assertThat(started()).containsExactly("before", "a");
		this.sim.advance(2_000);
		assertThat(started()).containsExactly("before", "a", "after");
	}

	@Test
	void secondCrashedTaskIsPostponedAndIsNotBlamedForTheNextCrash() {
		captureTheLog();
		crashWith("a", "b");
		Instance worker = start(4);
		run(0);
		this.sim.advance(500);
		assertThat(why("b").cause()).isEqualTo(Cause.CRASHED);
		worker.kill();
		succeedAfter((run) -> 10);
		start(4);
		this.sim.advance(30_000);
		assertThat(this.log.list).map(ILoggingEvent::getFormattedMessage)
			.anyMatch((line) -> line.startsWith("Repeating task 'a'"));
		assertThat(started()).containsExactly("a", "b");
		assertThat(stored(TYPE)).map((task) -> task.getKey().getId() + " " + task.getRuns(0).getFailure())
			.containsExactly("a " + TaskCrashedException.class.getName());
	}

	/** Leaves each of the tasks with its last attempt. */
	private void crashWith(String... ids) {
		this.policy.setMaxCrashes(1);
		Stream.of(ids).forEach((id) -> this.tasks.enqueue(task(id)));
		Instance worker = start(4);
		run(ids.length - 1);
		worker.kill();
		this.sim.await("the end of the claims", 15_000, () -> claimed(TYPE).isEmpty());
		this.sim.starts.clear();
	}

	@Test
	void dataWithAnAddedFieldWaitsForTheBusyNewReleaseAndIsClaimedOnceByEachOldInstance() {
		start(1);
		this.tasks.enqueue(task("long"));
		run(0);
		IntStream.range(0, 2).forEach((i) -> handle(TYPE, TaskFailureTests::readUnknownFields));
		this.sim.advance(2_000);
		enqueue(TYPE, "new", 6);
		this.sim.advance(30_000);
		assertThat(this.sim.starts).hasSizeBetween(7, 13).noneMatch(Run::ignoresUnknownFields);
		succeedAfter((run) -> 10);
		run(0).end(null);
		awaitNoTasks(5_000);
		assertThat(this.sim.starts).allMatch((run) -> run.attempt() == 1);
	}

	@Test
	void dataWithARemovedFieldIsReadOnceAllWorkersHaveHandedItBack() {
		IntStream.range(0, 3).forEach((i) -> handle(TYPE, TaskFailureTests::readUnknownFields));
		this.sim.advance(2_000);
		this.tasks.enqueue(task("old"));
		awaitNoTasks(2_000);
		assertThat(this.sim.starts).map(Run::ignoresUnknownFields).containsExactly(false, false, false, true);
	}

	@Test
	void taskThatWasOfferedToAWorkerThatLeavesGoesToTheOthers() {
		Instance busy = start(1);
		this.tasks.enqueue(task("long"));
		run(0);
		handle(TYPE, (run) -> run.id().equals("long") ? null : readUnknownFields(run));
		this.tasks.enqueue(task("old"));
		this.sim.advance(5_000);
		busy.kill();
		awaitNoTasks(15_000);
	}

	private static Object readUnknownFields(Run run) {
		return run.ignoresUnknownFields() ? "read" : fail(new UnreadableDataException("unknown field", null, true));
	}

	@Test
	void dataThatNoWorkerCanReadWaitsForARetryOrANewWorkerAndBlocksNoOtherTask() {
		IntStream.range(0, 2)
			.forEach((i) -> handle(TYPE, (run) -> run.id().equals("bad")
					? fail(new UnreadableDataException("malformed", null, false)) : null));
		this.sim.advance(2_000);
		this.tasks.enqueue(task("bad"));
		this.sim.advance(5_000);
		this.tasks.enqueue(task("good"));
		this.sim.advance(60_000);
		assertThat(started()).containsExactly("bad", "bad", "good");
		assertThat(why("bad").cause()).isEqualTo(Cause.UNREADABLE);
		this.tasks.retry(TYPE, "bad");
		this.sim.advance(5_000);
		assertThat(this.sim.starts).hasSize(5);
		handle(TYPE, (run) -> null);
		awaitNoTasks(3_000);
		assertThat(run(5).attempt()).isOne();
	}

	@Test
	void outageLogsOneStackTraceTenFinalFailuresAndOneSummaryPerMinute() {
		this.sim.invariants.scans = false;
		captureTheLog();
		this.policy.setMaxRetries(2);
		enqueue(TYPE, "", 100);
		handle(TYPE, (run) -> fail(new IllegalStateException("the mail server is down")));
		this.sim.advance(120_000);
		assertThat(this.sim.starts).hasSize(300);
		assertThat(this.log.list).hasSize(12).filteredOn((event) -> event.getThrowableProxy() != null).hasSize(1);
		assertThat(this.log.list.subList(1, 12)).allMatch((event) -> event.getLevel().equals(Level.ERROR));
		assertThat(this.log.list.getLast().getFormattedMessage()).contains("300 runs", "100 tasks");
		this.tasks.retry(TYPE, "0");
		this.sim.advance(500);
		assertThat(this.log.list).hasSize(13);
	}

	@Test
	void postponementsAndCancellationsLogNothing() {
		captureTheLog();
		enqueue(TYPE, "t", 2);
		start(2);
		run(0).end(new TaskPostponedException(Duration.ofHours(1)));
		run(1);
		this.tasks.cancel(TYPE, "t1");
		this.sim.advance(1_000);
		run(1).end(new InterruptedException());
		this.sim.advance(70_000);
		assertThat(stored(TYPE)).hasSize(1);
		assertThat(this.log.list).isEmpty();
	}

}
