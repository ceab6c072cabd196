package io.submarine.sample.interpreter;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.workbench.InterpreterMeta;
import io.submarine.cluster.workbench.InterpreterStart;
import io.submarine.cluster.workbench.InterpreterStarter;
import io.submarine.cluster.workbench.ShutdownRequest;
import io.submarine.sample.note.ParagraphStatus;
import io.submarine.sample.web.NotFoundException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.stereotype.Component;

/**
 * Starts and stops interpreters anywhere in the cluster. To start an interpreter, this
 * class sends a {@link StartInterpreter} event to the least loaded server, which launches
 * the process.
 */
@Component
class Interpreters implements SmartInitializingSingleton, DisposableBean {

	private static final Logger log = LoggerFactory.getLogger(Interpreters.class);

	private static final Duration LAUNCH_LIMIT = Duration.ofSeconds(5);

	private final List<InterpreterStarter> starters;

	private final InterpreterSettings settings;

	private final ExecutorService threads = Executors.newCachedThreadPool((task) -> {
		Thread thread = new Thread(task, "interpreter-start");
		thread.setDaemon(true);
		return thread;
	});

	/**
	 * The launch requests that are waiting for a server's reply, keyed by the ID of the
	 * start attempt.
	 */
	private final Map<String, CompletableFuture<StartAnswer>> launched = new ConcurrentHashMap<>();

	private final ObjectProvider<Cluster> clusters;

	Interpreters(ObjectProvider<InterpreterStarter> starters, InterpreterSettings settings,
			ObjectProvider<Cluster> clusters) {
		this.starters = starters.stream().toList();
		this.settings = settings;
		this.clusters = clusters;
	}

	@Override
	public void afterSingletonsInstantiated() {
		this.clusters
			.forEach((cluster) -> cluster.events().subscribe(StartAnswer.class, (event) -> answered(event.payload())));
	}

	/**
	 * Starts an interpreter for the given group, unless the group already has one. If no
	 * server can launch an interpreter, the group's waiting runs fail with a message that
	 * gives the reason.
	 * @return a future that completes with the interpreter's location as soon as the
	 * interpreter is known to be running or starting
	 */
	CompletableFuture<InterpreterPlace> start(Cluster cluster, String groupId) {
		CompletableFuture<InterpreterPlace> place = new CompletableFuture<>();
		AtomicBoolean launched = new AtomicBoolean();
		this.threads.execute(() -> {
			try {
				Optional<ClusterMember> running = starter(cluster).start(groupId, this.settings.startLimit(),
						(start) -> {
							launched.set(true);
							launch(cluster, start);
							place.complete(InterpreterPlace.starting(start));
						});
				place.complete(running.isPresent() ? running(cluster, groupId) : startedElsewhere(cluster, groupId));
			}
			catch (RuntimeException ex) {
				place.completeExceptionally(ex);
				log.warn("Failed to start an interpreter for group '{}'", groupId, ex);
				// Do not fail the waiting runs if this server is shutting down, because
				// another server will start an interpreter for them.
				if (launched.get() && !this.threads.isShutdown()) {
					giveUp(cluster, groupId, ex);
				}
			}
		});
		return place;
	}

	/**
	 * Calls {@link #start} and ignores the result.
	 */
	void ensure(Cluster cluster, String groupId) {
		var _ = start(cluster, groupId);
	}

	/**
	 * Checks in the background whether the given paragraph has a waiting run and, if so,
	 * ensures that the run's group has an interpreter.
	 */
	void ensureForWaitingRun(Cluster cluster, String noteId, String paragraphId) {
		this.threads.execute(() -> {
			try {
				new Runs(cluster).find(noteId, paragraphId)
					.map(MetadataEntry::value)
					.filter(Run::isWaiting)
					.ifPresent((run) -> ensure(cluster, run.groupId()));
			}
			catch (ClusterException ex) {
				log.warn("Failed to check whether paragraph '{}' needs an interpreter. Its run may be delayed "
						+ "until the next periodic check starts one.", paragraphId, ex);
			}
		});
	}

	InterpreterStarter starter(Cluster cluster) {
		return this.starters.stream()
			.filter((starter) -> starter.cluster().equals(cluster.name()))
			.findFirst()
			.orElseThrow(() -> new IllegalStateException(
					"No InterpreterStarter bean is available for cluster '" + cluster.name() + "'"));
	}

	private void launch(Cluster cluster, InterpreterStart start) throws Exception {
		long deadline = System.nanoTime() + LAUNCH_LIMIT.toNanos();
		CompletableFuture<StartAnswer> answer = new CompletableFuture<>();
		this.launched.put(start.id(), answer);
		try {
			cluster.events().send(start.server(), new StartInterpreter(start.groupId(), start.id()));
			String problem = answer.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS).problem();
			if (problem != null) {
				throw new IllegalStateException(
						"Server %s did not launch the interpreter. %s".formatted(start.server(), problem));
			}
		}
		catch (TimeoutException ex) {
			throw new IllegalStateException("Server %s did not respond to the launch request within %s seconds"
				.formatted(start.server(), LAUNCH_LIMIT.toSeconds()), ex);
		}
		finally {
			this.launched.remove(start.id());
		}
	}

	private void answered(StartAnswer answer) {
		CompletableFuture<StartAnswer> waiting = (answer.startId() != null) ? this.launched.get(answer.startId())
				: null;
		if (waiting != null) {
			waiting.complete(answer);
		}
	}

	private InterpreterPlace startedElsewhere(Cluster cluster, String groupId) {
		return starter(cluster).starts()
			.stream()
			.filter((start) -> start.groupId().equals(groupId))
			.findAny()
			.map(InterpreterPlace::starting)
			.orElse(new InterpreterPlace(groupId, null, "STARTING"));
	}

	private static InterpreterPlace running(Cluster cluster, String groupId) {
		return new InterpreterPlace(groupId,
				InterpreterMeta.find(cluster.members(), groupId).map(InterpreterMeta::intpServer).orElse(null),
				ClusterMember.State.UP.name());
	}

	private static void giveUp(Cluster cluster, String groupId, RuntimeException reason) {
		Runs runs = new Runs(cluster);
		try {
			runs.all()
				.stream()
				.filter((run) -> run.value().isWaiting() && run.value().groupId().equals(groupId))
				.forEach((run) -> runs.end(run, ParagraphStatus.ERROR,
						"No interpreter could be started. Cause: %s\n".formatted(reason.getMessage())));
		}
		catch (ClusterException ex) {
			log.debug("Could not mark the waiting runs of group '{}' as failed. They keep waiting, and "
					+ "starting an interpreter will be retried.", groupId, ex);
		}
	}

	/**
	 * Sends a shutdown request to the interpreter of the given group, regardless of which
	 * server launched it.
	 */
	void stop(Cluster cluster, String groupId) {
		if (InterpreterMeta.find(cluster.members(), groupId).isEmpty()) {
			throw new NotFoundException("Interpreter '%s' is not running".formatted(groupId));
		}
		cluster.events().send(groupId, new ShutdownRequest("A user stopped the interpreter"));
	}

	@Override
	public void destroy() {
		this.threads.shutdownNow();
	}

}
