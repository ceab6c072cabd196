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
 * Executes the waiting runs of this interpreter one after the other. Failed calls to the
 * cluster are repeated until they succeed, so that no result is lost.
 */
@Component
@Profile("interpreter")
@ConditionalOnProperty("submarine.interpreter.group-id")
class RunWorker implements DisposableBean {

	private static final Logger log = LoggerFactory.getLogger(RunWorker.class);

	/** Distinguishes runs of this process from those of an earlier one. */
	private final String process = UUID.randomUUID().toString();

	private final String groupId;

	private final Runs runs;

	private final InterpreterSettings settings;

	private final Map<Language, CodeRunner> runners = new EnumMap<>(Language.class);

	private final ExecutorService thread = Executors.newSingleThreadExecutor();

	/** One shows output, which may wait for the cluster, the other stops what runs. */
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

	/** Executes all waiting runs. */
	void wake() {
		this.thread.execute(() -> {
			try {
				while (runAll()) {
					log.debug("Looking for more runs");
				}
			}
			catch (CancellationException ex) {
				log.debug("This interpreter was stopped during a run", ex);
			}
		});
	}

	void cancel(RunCancelled event) {
		RunExecution running = this.current;
		if (running != null && running.isMeantBy(event)) {
			running.cancel();
		}
	}

	/** Returns whether there was a waiting run. */
	private boolean runAll() {
		boolean any = false;
		for (MetadataEntry<Run> run : retrying(this.runs::all)) {
			if (run.value().groupId().equals(this.groupId)) {
				if (run.value().isWaiting()) {
					any |= run(run);
				}
				else if (!this.process.equals(run.value().takenBy())) {
					// It belongs to an earlier process of this group.
					retrying(() -> this.runs.endLost(run, true));
				}
			}
		}
		return any;
	}

	private boolean run(MetadataEntry<Run> waiting) {
		Optional<MetadataEntry<Run>> taken = retrying(() -> this.runs.take(waiting, this.process));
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
				log.warn("A call to the cluster failed, trying again: {}", ex.getMessage());
			}
			try {
				if (this.closed.await(1, TimeUnit.SECONDS)) {
					throw new CancellationException("this interpreter is being stopped");
				}
			}
			catch (InterruptedException ex) {
				throw new CancellationException("this interpreter is being stopped");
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
