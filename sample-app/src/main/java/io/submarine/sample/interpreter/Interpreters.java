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
 * Starts and stops interpreters in the whole cluster. To start one, it sends an event to
 * the least loaded server.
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

	/** Callers that wait for the result of a launch, by the id of the start. */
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
	 * Starts an interpreter for a group if it has none. If no server can start one, the
	 * waiting runs of the group fail with the reason.
	 * @return completes with the location as soon as the process runs or is being started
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
				log.warn("No interpreter for group '{}'", groupId, ex);
				// If this server is stopping, another one continues.
				if (launched.get() && !this.threads.isShutdown()) {
					giveUp(cluster, groupId, ex);
				}
			}
		});
		return place;
	}

	/** As {@link #start}, without waiting. */
	void ensure(Cluster cluster, String groupId) {
		var unused = start(cluster, groupId);
	}

	/** Starts an interpreter for a run that waits, if there is none. */
	void attend(Cluster cluster, String noteId, String paragraphId) {
		this.threads.execute(() -> {
			try {
				new Runs(cluster).find(noteId, paragraphId)
					.map(MetadataEntry::value)
					.filter(Run::isWaiting)
					.ifPresent((run) -> ensure(cluster, run.groupId()));
			}
			catch (ClusterException ex) {
				log.warn("Paragraph '{}' may have to wait for the next start of an interpreter", paragraphId, ex);
			}
		});
	}

	InterpreterStarter starter(Cluster cluster) {
		return this.starters.stream()
			.filter((starter) -> starter.cluster().equals(cluster.name()))
			.findFirst()
			.orElseThrow(() -> new IllegalStateException("no interpreters in cluster " + cluster.name()));
	}

	private void launch(Cluster cluster, InterpreterStart start) throws Exception {
		long deadline = System.nanoTime() + LAUNCH_LIMIT.toNanos();
		CompletableFuture<StartAnswer> answer = new CompletableFuture<>();
		this.launched.put(start.id(), answer);
		try {
			cluster.events().send(start.server(), new StartInterpreter(start.groupId(), start.id()));
			String problem = answer.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS).problem();
			if (problem != null) {
				throw new IllegalStateException("server %s: %s".formatted(start.server(), problem));
			}
		}
		catch (TimeoutException ex) {
			throw new IllegalStateException("server %s does not answer".formatted(start.server()), ex);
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
						"No interpreter could be started: %s\n".formatted(reason.getMessage())));
		}
		catch (ClusterException ex) {
			log.debug("The runs of group '{}' keep waiting: another start will be tried", groupId, ex);
		}
	}

	/** Asks an interpreter to stop, on any server. */
	void stop(Cluster cluster, String groupId) {
		if (InterpreterMeta.find(cluster.members(), groupId).isEmpty()) {
			throw new NotFoundException("There is no interpreter '%s'".formatted(groupId));
		}
		cluster.events().send(groupId, new ShutdownRequest("stopped by a user"));
	}

	@Override
	public void destroy() {
		this.threads.shutdownNow();
	}

}
