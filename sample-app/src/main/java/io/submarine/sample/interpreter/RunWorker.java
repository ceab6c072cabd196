package io.submarine.sample.interpreter;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.sample.cluster.Clusters;
import io.submarine.sample.interpreter.runner.CodeRunner;
import io.submarine.sample.interpreter.runner.JavaRunner;
import io.submarine.sample.interpreter.runner.PythonRunner;
import io.submarine.sample.web.ConflictException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/**
 * Executes the waiting runs of this interpreter's group, one at a time. Failed cluster
 * operations are retried until they succeed or the interpreter shuts down, so a temporary
 * outage does not lose a result.
 */
@Component
@Profile("interpreter")
@ConditionalOnProperty("submarine.interpreter.group-id")
class RunWorker implements DisposableBean {

	private static final Logger log = LoggerFactory.getLogger(RunWorker.class);

	/**
	 * A unique ID for this process. It distinguishes the runs that this process has
	 * claimed from runs that were claimed by a previous interpreter of the same group.
	 */
	private final String process = UUID.randomUUID().toString();

	private final String groupId;

	private final Runs runs;

	private final InterpreterSettings settings;

	private final Map<Language, CodeRunner> runners = new EnumMap<>(Language.class);

	private final ExecutorService thread = Executors.newSingleThreadExecutor();

	/**
	 * Schedules output updates and interrupts. It has two threads, so that a run can
	 * still be stopped while an output update is blocked waiting for the cluster.
	 */
	private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);

	private final CountDownLatch closed = new CountDownLatch(1);

	private volatile @Nullable RunExecution current;

	RunWorker(@Value("${submarine.interpreter.group-id}") String groupId, Clusters clusters,
			InterpreterSettings settings) {
		this.groupId = groupId;
		this.runs = new Runs(clusters.primary());
		this.settings = settings;
		JavaRunner java = new JavaRunner(settings.javaOptions());
		this.runners.put(Language.JAVA, java);
		this.runners.put(Language.PYTHON, new PythonRunner(settings.python()));
		this.thread.execute(java::prepare);
	}

	/**
	 * Makes the worker thread execute all waiting runs. This method returns immediately.
	 */
	void wake() {
		this.thread.execute(() -> {
			try {
				while (runAll()) {
					log.debug("Checking for more waiting runs");
				}
			}
			catch (CancellationException ex) {
				log.debug("Stopped processing runs because this interpreter is shutting down", ex);
			}
		});
	}

	void cancel(RunCancelled event) {
		RunExecution running = this.current;
		if (running != null && running.isMeantBy(event)) {
			running.cancel();
		}
	}

	/**
	 * Executes the runs that are currently waiting for this group, and returns whether
	 * any run was executed.
	 */
	private boolean runAll() {
		boolean any = false;
		for (MetadataEntry<Run> run : retrying(this.runs::all)) {
			if (run.value().groupId().equals(this.groupId)) {
				if (run.value().isWaiting()) {
					any |= run(run);
				}
				else if (!this.process.equals(run.value().takenBy())) {
					// A previous interpreter of this group claimed the run and never
					// finished it, so mark the run as failed.
					retrying(() -> this.runs.endLost(run, true));
				}
			}
		}
		return any;
	}

	private boolean run(MetadataEntry<Run> waiting) {
		Optional<MetadataEntry<Run>> taken = retrying(() -> this.runs.claim(waiting, this.process));
		if (taken.isEmpty()) {
			return false;
		}
		CodeRunner runner = Objects.requireNonNull(this.runners.get(taken.get().value().language()));
		RunExecution execution = new RunExecution(this.runs, taken.get(), runner, this.timer, this.settings);
		this.current = execution;
		try {
			execution.run();
		}
		finally {
			this.current = null;
		}
		retrying(execution::end);
		return true;
	}

	private void retrying(Runnable call) {
		retrying(() -> {
			call.run();
			return true;
		});
	}

	private <T> T retrying(Supplier<T> call) {
		while (true) {
			try {
				return call.get();
			}
			catch (ClusterException | ConflictException ex) {
				log.warn("A cluster operation failed and will be retried in one second. Cause: {}", ex.getMessage());
			}
			try {
				if (this.closed.await(1, TimeUnit.SECONDS)) {
					throw new CancellationException("This interpreter is shutting down");
				}
			}
			catch (InterruptedException ex) {
				throw new CancellationException("This interpreter is shutting down");
			}
		}
	}

	@Override
	public void destroy() {
		this.closed.countDown();
		this.thread.shutdownNow();
		this.timer.shutdownNow();
		this.runners.values().forEach(CodeRunner::close);
	}

}
