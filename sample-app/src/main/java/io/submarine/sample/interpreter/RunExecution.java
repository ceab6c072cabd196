package io.submarine.sample.interpreter;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.sample.interpreter.runner.CodeRunner;
import io.submarine.sample.note.ParagraphStatus;
import io.submarine.sample.web.ConflictException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes one run of a paragraph. The output is stored in the paragraph periodically, at
 * intervals that grow as the run continues. To stop a run, this class interrupts the
 * code. If the code does not stop within {@link #WAIT_LIMIT}, the process that runs the
 * code is killed.
 */
final class RunExecution {

	private static final Logger log = LoggerFactory.getLogger(RunExecution.class);

	private static final long FIRST_STEP_MILLIS = 400;

	private static final long LONGEST_STEP_MILLIS = 5000;

	private static final long ASK_MILLIS = 200;

	private static final Duration WAIT_LIMIT = Duration.ofSeconds(4);

	private final Runs runs;

	private final MetadataEntry<Run> run;

	private final CodeRunner runner;

	private final ScheduledExecutorService timer;

	private final InterpreterSettings settings;

	private final Output output;

	private final AtomicReference<End> end = new AtomicReference<>(End.OF_ITSELF);

	private volatile boolean over;

	private volatile boolean fine;

	private long shown;

	RunExecution(Runs runs, MetadataEntry<Run> run, CodeRunner runner, ScheduledExecutorService timer,
			InterpreterSettings settings) {
		this.runs = runs;
		this.run = run;
		this.runner = runner;
		this.timer = timer;
		this.settings = settings;
		this.output = new Output(settings.maxOutput().toBytes());
	}

	boolean isMeantBy(RunCancelled event) {
		return event.revision() == this.run.modRevision();
	}

	/**
	 * Runs the code and blocks the calling thread until the code has finished or has been
	 * stopped.
	 */
	void run() {
		showAfter(FIRST_STEP_MILLIS);
		ScheduledFuture<?> limit = this.timer.schedule(() -> stop(End.BY_LIMIT), this.settings.runLimit().toMillis(),
				TimeUnit.MILLISECONDS);
		try {
			this.fine = this.runner.run(this.run.value().code(), this.output::append);
		}
		finally {
			this.over = true;
			limit.cancel(false);
		}
	}

	void cancel() {
		stop(End.BY_PERSON);
	}

	private void stop(End why) {
		if (this.end.compareAndSet(End.OF_ITSELF, why)) {
			ask(System.nanoTime() + WAIT_LIMIT.toNanos());
		}
	}

	private void ask(long deadline) {
		if (this.over) {
			return;
		}
		if (System.nanoTime() < deadline) {
			this.runner.interrupt();
			var _ = this.timer.schedule(() -> ask(deadline), ASK_MILLIS, TimeUnit.MILLISECONDS);
		}
		else {
			this.runner.close();
		}
	}

	private void showAfter(long millis) {
		try {
			var _ = this.timer.schedule(() -> show(millis), millis, TimeUnit.MILLISECONDS);
		}
		catch (RejectedExecutionException ex) {
			log.debug(
					"The output of the current run will no longer be stored because this interpreter is shutting down",
					ex);
		}
	}

	private void show(long step) {
		if (this.over) {
			return;
		}
		long length = this.output.appended();
		try {
			boolean wanted = (length > this.shown) ? this.runs.storeOutput(this.run, this.output.text())
					: this.runs.isWanted(this.run);
			if (!wanted) {
				stop(End.UNWANTED);
			}
			this.shown = length;
		}
		catch (ClusterException | ConflictException ex) {
			log.debug("Failed to store the output of the current run. The next periodic update will try again.", ex);
		}
		showAfter(Math.min(LONGEST_STEP_MILLIS, step + step / 4));
	}

	/**
	 * Stores the final status and output of the run. This method is safe to retry.
	 */
	void end() {
		End why = Objects.requireNonNull(this.end.get());
		ParagraphStatus status = switch (why) {
			case OF_ITSELF -> this.fine ? ParagraphStatus.FINISHED : ParagraphStatus.ERROR;
			case BY_PERSON, UNWANTED -> ParagraphStatus.ABORT;
			case BY_LIMIT -> ParagraphStatus.ERROR;
		};
		String limit = (why == End.BY_LIMIT) ? ("The run was stopped because it exceeded the maximum duration of %s s "
				+ "(sample.interpreter.run-limit)\n")
			.formatted(this.settings.runLimit().toSeconds()) : "";
		this.runs.end(this.run, status, this.output.text() + limit);
	}

	/**
	 * The reason why a run ended.
	 */
	private enum End {

		OF_ITSELF, BY_PERSON, BY_LIMIT, UNWANTED

	}

}
