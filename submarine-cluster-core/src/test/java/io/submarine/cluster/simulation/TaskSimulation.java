package io.submarine.cluster.simulation;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.client.TestSettings;
import io.submarine.cluster.internal.outbox.Outboxes;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.Registration;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskPolicy;
import io.submarine.cluster.internal.protocol.TaskRate;
import io.submarine.cluster.internal.protocol.TaskSchedule;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.internal.task.Handler;
import io.submarine.cluster.internal.task.Rates;
import io.submarine.cluster.internal.task.Run;
import io.submarine.cluster.internal.task.Schedules;
import io.submarine.cluster.internal.task.TaskEngine;
import io.submarine.cluster.internal.task.TaskTemplate;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.MetadataSerializer;
import io.submarine.cluster.task.TaskHandler;
import org.jspecify.annotations.Nullable;

/** Runs instances with the real client and task engine in simulated time. */
final class TaskSimulation {

	private static final Duration LIMIT = Duration.ofSeconds(5);

	private static final MetadataSerializer SERIALIZER = new JsonMetadataSerializer();

	final SimulatedScheduler time;

	final RandomGenerator random;

	final SimulatedCluster cluster;

	/** The instances that have not been stopped or killed. */
	final List<Instance> instances = new ArrayList<>();

	/** The runs that have started, in that order. */
	final List<Run> starts = new ArrayList<>();

	/** The committed commands of the engines. */
	final List<Command> commands = new ArrayList<>();

	final List<String> trace = new ArrayList<>();

	/** An instance without handlers, which sends the edits. */
	final Instance operator;

	/** Plays the handlers. By default, a run lasts until the test ends it. */
	Consumer<Started> onStart = (started) -> {
	};

	final TaskInvariants invariants;

	private int started;

	/** Whether the test or a handler is running, whose calls must wait for replies. */
	private boolean inApplication = true;

	/** The first violation, which a handler that waits for a reply would swallow. */
	private @Nullable AssertionError violation;

	TaskSimulation(long seed) {
		this(seed, 0);
	}

	/**
	 * Creates a cluster.
	 * @param quota the memory for tasks, or 0 for the default
	 */
	TaskSimulation(long seed, long quota) {
		this.time = new SimulatedScheduler(seed);
		this.random = this.time.newRandom();
		this.invariants = new TaskInvariants(this.time.newRandom());
		Configure settings = Configure.newBuilder()
			.setFormatLevel(FormatLevel.NEWEST)
			.setLimits(Limits.newBuilder().setTasksBytes(quota))
			.build();
		this.cluster = new SimulatedCluster(this.time, settings, this::committed);
		this.invariants.installed(this.cluster.committed());
		this.operator = new Instance("operator");
	}

	private void committed(CommandBatch batch, Applied applied) {
		try {
			this.invariants.committed(batch, applied);
		}
		catch (AssertionError ex) {
			this.violation = Objects.requireNonNullElse(this.violation, ex);
		}
		batch.getCommandsList()
			.stream()
			.filter((each) -> each.hasWork() || each.hasClaim() || each.hasRegister())
			.forEach(this.commands::add);
	}

	/** Returns what a handler with a rate of the given number per period registers. */
	static TaskRate rate(int count, long periodMillis) {
		return Rates.parse(count + "/" + periodMillis + "ms");
	}

	static Registration.Builder type(String type, TaskPolicy.Builder policy) {
		return Registration.newBuilder().setKey(TaskKeys.of(type, "")).setPolicy(policy);
	}

	static Registration.Builder job(String name, TaskSchedule schedule, int maxCrashes) {
		return Registration.newBuilder()
			.setKey(TaskKeys.job(name))
			.setQueue("jobs")
			.setSchedule(schedule)
			.setPolicy(TaskPolicy.newBuilder().setMaxCrashes(maxCrashes));
	}

	static TaskSchedule cron(String expression) {
		return Schedules.cron(expression, ZoneId.of("UTC"));
	}

	static TaskEdit.Builder edit(Action action, String type, String id) {
		return TaskEdit.newBuilder().setAction(action).setKey(TaskKeys.of(type, id));
	}

	void note(String event) {
		this.trace.add(this.time.elapsed() + ": " + event);
	}

	void advance(long millis) {
		advance(millis, () -> false);
	}

	private boolean advance(long millis, BooleanSupplier condition) {
		boolean done = as(false, () -> this.time.advance(Duration.ofMillis(millis),
				() -> this.violation != null || condition.getAsBoolean()));
		if (this.violation != null) {
			throw this.violation;
		}
		return done;
	}

	private <T> T as(boolean application, Supplier<T> work) {
		boolean before = this.inApplication;
		this.inApplication = application;
		try {
			return work.get();
		}
		finally {
			this.inApplication = before;
		}
	}

	/**
	 * Returns a client with which the blocking API works without threads. A request of
	 * the application advances the time until its reply has arrived.
	 */
	private ClusterClient waiting(ClusterClient client) {
		InvocationHandler handler = (proxy, method, arguments) -> {
			if (this.inApplication && method.getName().equals("ownTasks")) {
				return (Executor) Runnable::run;
			}
			if (this.inApplication && method.getName().equals("scheduler")) {
				return waiting(client.scheduler());
			}
			Object result = method.invoke(client, arguments);
			if (this.inApplication && result instanceof CompletableFuture<?> reply) {
				await("a reply", 2 * LIMIT.toMillis(), reply::isDone);
			}
			return result;
		};
		return (ClusterClient) Proxy.newProxyInstance(ClusterClient.class.getClassLoader(),
				new Class<?>[] { ClusterClient.class }, handler);
	}

	private Scheduler waiting(Scheduler scheduler) {
		InvocationHandler handler = (proxy, method, arguments) -> method.getName().equals("await")
				? advance(((Duration) arguments[1]).toMillis(), ((Future<?>) arguments[0])::isDone)
				: method.invoke(scheduler, arguments);
		return (Scheduler) Proxy.newProxyInstance(Scheduler.class.getClassLoader(), new Class<?>[] { Scheduler.class },
				handler);
	}

	void await(String what, long millis, BooleanSupplier condition) {
		History.require(advance(millis, condition), "not in time", what);
	}

	/** Sets the system clocks of all servers. */
	void setClock(Instant now) {
		this.cluster.servers.forEach((server) -> server.scheduler
			.stepWallClock(Duration.ofMillis(now.toEpochMilli() - server.scheduler.wallMillis())));
		// Stands for the next member report, which carries the new time into the log.
		apply(edit(Action.CANCEL, "none", "none"));
	}

	CompletableFuture<Reply> submit(TaskEdit.Builder edit) {
		note(edit.getAction() + " " + TaskKeys.describe(edit.getKey()));
		return this.operator.client.write("edit", Command.newBuilder().setTaskEdit(edit).build(), LIMIT);
	}

	void apply(TaskEdit.Builder edit) {
		CompletableFuture<Reply> reply = submit(edit);
		await("a reply", 6_000, reply::isDone);
		reply.join();
	}

	List<TaskView> tasks(String type) {
		return TaskInvariants.tasks(this.cluster.committed(), type);
	}

	Instance start(Registration.Builder... handlers) {
		Instance instance = new Instance("i" + ++this.started);
		this.instances.add(instance);
		note(instance.name + " starts");
		Stream.of(handlers).forEach((each) -> instance.engine.add(instance.handler(each, null)));
		instance.engine.start();
		return instance;
	}

	record Started(Instance instance, Run run) {

		/** Ends the run later, unless its instance has crashed. */
		void endAfter(long millis, Consumer<Run> end) {
			this.instance.loop.schedule(() -> end.accept(this.run), Duration.ofMillis(millis));
		}

	}

	final class Instance {

		static final int CONCURRENCY = 2;

		final String name;

		final SimulatedScheduler scheduler = TaskSimulation.this.time.newProcess();

		final Loop loop = this.scheduler.newLoop("application");

		final SimulatedNetwork network = new SimulatedNetwork(TaskSimulation.this.cluster, this.loop,
				TaskSimulation.this.time);

		final RoutedClusterClient client;

		final TaskEngine engine;

		final TaskTemplate api;

		private final List<Run> runs = new ArrayList<>();

		Instance(String name) {
			this.name = name;
			this.client = new RoutedClusterClient(TestSettings
				.of(SimulatedCluster.NAME, name,
						TaskSimulation.this.cluster.servers.stream().map((server) -> server.address).toList())
				.build(), this.network, null, this.scheduler);
			this.engine = new TaskEngine(waiting(this.client), () -> name, new TaskEngine.Settings("app", LIMIT,
					Duration.ofSeconds(9), Duration.ofMinutes(15), Duration.ofMinutes(1), CONCURRENCY));
			this.api = new TaskTemplate(this.engine, SERIALIZER, ObservationRegistry.NOOP,
					new Outboxes(this.client, LIMIT));
			this.client.start();
		}

		Handler handler(Registration.Builder registration, @Nullable Duration timeout) {
			return handler(registration, CONCURRENCY, timeout);
		}

		Handler handler(Registration.Builder registration, int concurrency, @Nullable Duration timeout) {
			// The engine would swallow a violation that the dispatcher throws.
			return new Handler(registration.build(), concurrency, timeout, (run) -> this.loop
				.execute(() -> begin(run, (concurrency == TaskHandler.SHARED) ? 4 : concurrency)));
		}

		/** Adds a handler that can use the API, and whose run ends when it returns. */
		void handle(String type, TaskPolicy.Builder policy, Function<Run, @Nullable Object> method) {
			// A method that waits for a reply must not block the loop of the network.
			Loop methods = this.scheduler.newLoop(type);
			this.engine.add(new Handler(type(type, policy).build(), CONCURRENCY, null,
					(run) -> methods.execute(() -> as(true, () -> {
						this.api.run(run, () -> {
							TaskSimulation.this.starts.add(run);
							return method.apply(run);
						});
						return run;
					}))));
		}

		private void begin(Run run, int concurrency) {
			if (run.begin(null)) {
				note(this.name + " runs " + TaskKeys.describe(run.task().getKey()) + " for " + run.planned()
						+ ", attempt " + run.attempt());
				TaskSimulation.this.invariants.started(run);
				TaskSimulation.this.starts.add(run);
				this.runs.removeIf((each) -> !each.lock().isHeld());
				this.runs.add(run);
				String type = run.task().getKey().getType();
				History.require(type.isEmpty() || this.runs.stream()
					.filter((each) -> each.task().getKey().getType().equals(type))
					.count() <= concurrency, "the concurrency is exceeded", this.name, type);
				TaskSimulation.this.onStart.accept(new Started(this, run));
			}
		}

		/** Shuts down like an application with the given shutdown timeout. */
		void stop(long timeoutMillis) {
			note(this.name + " stops");
			TaskSimulation.this.instances.remove(this);
			var _ = this.engine.stop(true).thenCompose((told) -> this.engine.runsEnded()).thenRun(this::kill);
			this.loop.schedule(() -> {
				var _ = this.engine.abandonRuns().thenRun(this::kill);
			}, Duration.ofMillis(timeoutMillis));
		}

		void kill() {
			note(this.name + " ends");
			TaskSimulation.this.instances.remove(this);
			this.scheduler.pause(Duration.ofDays(3_650));
			this.network.breakConnections();
		}

	}

}
