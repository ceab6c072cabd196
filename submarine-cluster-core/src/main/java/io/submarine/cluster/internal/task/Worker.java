package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Outlook;
import io.submarine.cluster.internal.protocol.Plan;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskQuery;
import io.submarine.cluster.internal.protocol.TaskReply;
import io.submarine.cluster.internal.protocol.TaskResult;
import io.submarine.cluster.internal.protocol.Work;
import io.submarine.cluster.internal.protocol.WorkResult;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.task.ClusterTasks;

/**
 * Looks for work, claims tasks and reports results, with one request at a time. Accessed
 * only on its loop.
 */
final class Worker {

	private static final Logger logger = Loggers.get(ClusterTasks.class);

	private static final long WAIT_PER_RIVAL_MILLIS = 5;

	/** Gives the other workers time to see a task that has failed here. */
	private static final long WAIT_AFTER_FAILURE_MILLIS = 150;

	private final TaskCalls calls;

	private final Loop loop;

	private final WorkerLease lease;

	private final Registrar registrar;

	private final Runs runs;

	private final Supplier<String> memberId;

	private final JobMonitor monitor;

	private final Signals signals;

	private final Carriers carriers;

	private final Runnable onStepEnded;

	private final RandomGenerator random;

	private final Plans plans;

	/** The runs of a shutdown that the cluster does not know about yet. */
	private final Set<Long> shuttingDown = new TreeSet<>();

	/** The futures that wait until no run or result is left. */
	private final List<CompletableFuture<Void>> drains = new ArrayList<>();

	private State state = State.IDLE;

	private Unseen unseen = Unseen.NOTHING;

	private long pauseMillis = Signals.FIRST_PAUSE_MILLIS;

	private Loop.Task timer = Loop.Task.DROPPED;

	Worker(TaskCalls calls, Loop loop, WorkerLease lease, Registrar registrar, Runs runs, Supplier<String> memberId,
			JobMonitor monitor, Runnable onStepEnded) {
		this.onStepEnded = onStepEnded;
		this.calls = calls;
		this.loop = loop;
		this.lease = lease;
		this.registrar = registrar;
		this.runs = runs;
		this.memberId = memberId;
		this.monitor = monitor;
		this.signals = new Signals(calls, loop, this::wake);
		this.carriers = new Carriers(loop.clock());
		this.plans = new Plans(loop, registrar, monitor.maxDelay);
		this.random = calls.client().scheduler().newRandom();
	}

	/** Lets the end of the lease count as a shutdown for the given run. */
	void announceShutdown(Run run) {
		this.shuttingDown.add(run.lock.token());
	}

	/** Completes the future when no run is left, and no result that can be delivered. */
	void whenDrained(CompletableFuture<Void> done) {
		this.drains.add(done);
	}

	void wake() {
		this.pauseMillis = Signals.FIRST_PAUSE_MILLIS;
		if (this.unseen == Unseen.NOTHING) {
			this.unseen = Unseen.CHANGES;
		}
		step();
	}

	/**
	 * Looks for a task that this instance has just stored. The cluster may suppress the
	 * signal for that task, and no rival has seen it yet.
	 */
	void stored(TaskKey task) {
		if (this.registrar.handler(task) != null) {
			this.unseen = Unseen.OWN_TASK;
			this.carriers.ended(true);
			wake();
		}
	}

	/** Adds the next {@link Work} to an enqueue, if its task could start immediately. */
	void offer(Enqueue enqueue) {
		this.carriers.offer(enqueue, this.state != State.HOLDING && canStart(enqueue.handler));
		if (this.carriers.isWaiting()) {
			step();
		}
	}

	private boolean canStart(TaskKey key) {
		Handler handler = this.registrar.handler(key);
		return handler != null && this.calls.client().isRunning() && mayClaim(this.lease.current())
				&& this.runs.hasFreeThread(handler);
	}

	private boolean mayClaim(@Nullable LeaseKeeper keeper) {
		return keeper != null && keeper.isHeld() && this.registrar.isWorking();
	}

	private boolean hasNews() {
		return this.runs.haveNews() || this.carriers.isWaiting();
	}

	private void step() {
		if (this.state != State.IDLE) {
			return;
		}
		this.timer.cancel();
		boolean running = this.calls.client().isRunning();
		boolean watching = running && (this.registrar.isWorking() || !this.runs.all().isEmpty());
		this.signals.follow(watching);
		if (running && (hasNews() || !this.shuttingDown.isEmpty())) {
			work(List.of());
			return;
		}
		completeDrains();
		if (watching && this.lease.current() != null) {
			glance((this.unseen == Unseen.OWN_TASK) ? Turn.NOW : Turn.AFTER_RIVALS);
		}
	}

	private void completeDrains() {
		if (this.runs.all().isEmpty()) {
			this.drains.forEach((drain) -> drain.complete(null));
			this.drains.clear();
		}
	}

	private Work.Builder describe(@Nullable LeaseKeeper keeper) {
		Work.Builder work = Work.newBuilder()
			.setWorker((keeper != null) ? keeper.id() : 0)
			.addAllAvoided(this.plans.unplannable());
		for (Run run : this.runs.all()) {
			work.addRunning(run.lock.token());
			if (run.lock.worker() != work.getWorker()) {
				work.addAvoided(run.task().getKey());
			}
		}
		this.runs.results.stream().forEach((result) -> work.addRunning(result.getToken()));
		if (mayClaim(keeper)) {
			this.registrar.queues().forEach((handler) -> work.addCapacities(this.runs.capacity(handler)));
			work.setShared(this.runs.freeShared());
		}
		return work;
	}

	/**
	 * Reads the outlook from this instance's copy of the data, without a round trip. The
	 * copy may be behind, so it can only prove that a {@link Work} is worth sending.
	 */
	private void glance(Turn turn) {
		if (this.calls.client().localServer() == null) {
			look(turn);
			return;
		}
		request(outlook(Query.Consistency.LOCAL), (outlook) -> {
			if (isWanted(outlook)) {
				follow(outlook.toBuilder().clearRevoked().clearSuperseded().build(), turn);
			}
			else if (this.unseen == Unseen.NOTHING && !hasNews()) {
				look(turn);
			}
			else {
				if (turn == Turn.NOW) {
					this.unseen = Unseen.OWN_TASK;
				}
				step();
			}
		});
	}

	private void look(Turn turn) {
		request(outlook(Query.Consistency.LINEARIZABLE), (outlook) -> follow(outlook, turn));
	}

	private CompletableFuture<Outlook> outlook(Query.Consistency consistency) {
		return this.calls
			.query("look for tasks", TaskQuery.newBuilder().setOutlook(describe(this.lease.current())), consistency)
			.thenApply(TaskReply::getOutlook);
	}

	private static boolean isWanted(Outlook outlook) {
		return outlook.getReady() || outlook.getOffersCount() > 0;
	}

	private void work(List<Plan> offers) {
		long wait = nanosToGather(offers);
		if (wait > 0) {
			this.timer.cancel();
			this.timer = this.loop.schedule(this::step, wait);
			return;
		}
		LeaseKeeper keeper = this.lease.current();
		List<TaskResult> results = this.runs.results.next();
		List<Long> starting = this.runs.isolation.starting();
		List<Long> announced = List.copyOf(this.shuttingDown);
		List<Plan> planned = this.plans.plan(offers);
		Work.Builder work = describe(keeper).setInstance(this.memberId.get())
			.addAllResults(results)
			.addAllPlans(planned)
			.addAllStarting(starting)
			.addAllShuttingDown(announced);
		long sentNanos = this.calls.nanoTime();
		send(work, (result) -> {
			this.runs.results.acknowledge(results.size(), result.getRefusedList());
			announced.forEach(this.shuttingDown::remove);
			// A run that was revoked in the meantime must not start.
			this.runs.stop(result.getOutlook());
			this.runs.isolation.announced(starting);
			for (StoredTask task : result.getClaimedList()) {
				this.registrar.claimed(task);
				this.runs.start(task, this.registrar.handler(task.getKey()), Objects.requireNonNull(keeper));
			}
			this.monitor.report(result);
			if (results.stream().anyMatch((each) -> each.getKey().getNumber() != 0)) {
				this.onStepEnded.run();
			}
			if (this.runs.results.isEmpty()) {
				completeDrains();
			}
			boolean progress = !results.isEmpty() || !starting.isEmpty() || result.getClaimedCount() > 0
					|| result.getNoticesCount() > 0 || !offers.equals(result.getOutlook().getOffersList());
			boolean succeeded = results.stream().allMatch((each) -> each.getKind() == TaskResult.Kind.SUCCEEDED);
			// A worker that has just finished tasks need not wait for its rivals.
			Turn turn = result.getOutlook().getFailedHere() ? Turn.AFTER_RIVALS : Turn.NOW;
			follow((progress && succeeded) ? aged(result.getOutlook(), sentNanos) : result.getOutlook(),
					progress ? turn : Turn.AFTER_PAUSE);
		});
	}

	/**
	 * The outlook of a write is from the start of its commit, so a task can have become
	 * due while the reply was under way.
	 */
	private Outlook aged(Outlook outlook, long sentNanos) {
		long ageMillis = TimeUnit.NANOSECONDS.toMillis(this.calls.nanoTime() - sentNanos) / 2;
		boolean due = outlook.getNextMillis() != 0 && outlook.getNextMillis() - outlook.getNowMillis() <= ageMillis;
		return due ? outlook.toBuilder().setReady(true).build() : outlook;
	}

	/** Jobs and the next stages of workflows do not wait for an enqueue. */
	private long nanosToGather(List<Plan> offers) {
		if (this.carriers.isWaiting()) {
			return 0;
		}
		boolean urgent = !offers.isEmpty() || this.runs.results.isEmpty()
				|| this.runs.results.stream().anyMatch((each) -> each.getKey().getNumber() != 0);
		return Math.max(this.runs.nanosToGatherResults(), urgent ? 0 : this.carriers.nanosUntilNext());
	}

	private void send(Work.Builder work, Consumer<WorkResult> then) {
		Enqueue enqueue = this.carriers.load(work);
		if (enqueue == null) {
			request(this.calls.write("claim tasks", Command.newBuilder().setWork(work)).thenApply(Reply::getWork),
					then);
			return;
		}
		request(enqueue.reply, (reply) -> {
			this.carriers.ended(true);
			then.accept(reply.getClaim());
		}, () -> {
			// A full quota, which refuses the edit, must not slow down the worker.
			this.carriers.ended(false);
			step();
		});
	}

	private <T> void request(CompletableFuture<T> response, Consumer<T> then) {
		request(response, then, () -> holdFor(Duration.ofMillis(200), this::step));
	}

	private <T> void request(CompletableFuture<T> response, Consumer<T> then, Runnable retry) {
		this.state = State.REQUESTING;
		this.unseen = Unseen.NOTHING;
		var _ = response.whenComplete((reply, failure) -> this.loop.execute(() -> {
			this.state = State.IDLE;
			if (failure == null) {
				then.accept(reply);
				return;
			}
			logger.debug("A request of the worker has failed, and will be repeated", failure);
			completeDrains();
			retry.run();
		}));
	}

	private void holdFor(Duration delay, Runnable next) {
		this.carriers.decline();
		this.state = State.HOLDING;
		this.loop.schedule(() -> {
			this.state = State.IDLE;
			next.run();
		}, delay);
	}

	/** Claims what an outlook offers when it is this worker's turn, or else sleeps. */
	private void follow(Outlook outlook, Turn turn) {
		this.runs.stop(outlook);
		this.plans.received(outlook);
		if (!isWanted(outlook)) {
			findNothing(outlook);
		}
		else if (turn == Turn.AFTER_PAUSE) {
			holdFor(Duration.ofMillis(Signals.FIRST_PAUSE_MILLIS), this::step);
		}
		else if (turn == Turn.AFTER_RIVALS && outlook.getRivals() > 0 && !hasNews()) {
			long limit = WAIT_PER_RIVAL_MILLIS * outlook.getRivals();
			holdFor(outlook.getFailedHere() ? Duration.ofMillis(limit + WAIT_AFTER_FAILURE_MILLIS)
					: Duration.ofNanos(this.random.nextLong(limit * 1_000_000)), () -> look(Turn.NOW));
		}
		else {
			work(outlook.getOffersList());
		}
	}

	private void findNothing(Outlook outlook) {
		if (hasNews()) {
			work(List.of());
		}
		else if (this.unseen != Unseen.NOTHING) {
			step();
		}
		else {
			long untilDue = (outlook.getNextMillis() != 0) ? outlook.getNextMillis() - outlook.getNowMillis()
					: this.pauseMillis;
			this.timer.cancel();
			this.timer = this.loop.schedule(this::step, Duration.ofMillis(Math.clamp(untilDue, 1, this.pauseMillis)));
			this.pauseMillis = Signals.nextPause(this.pauseMillis);
		}
	}

	private enum State {

		/** Waits for a timer, and starts a request as soon as anything happens. */
		IDLE,

		/** Waits for a response, after which it may carry on with an enqueue. */
		REQUESTING,

		/** Waits for its turn or for a retry, and declines enqueues meanwhile. */
		HOLDING

	}

	/** What has happened since the last request was sent. */
	private enum Unseen {

		NOTHING,

		/** A signal has arrived, or the handlers, the runs or the lease have changed. */
		CHANGES,

		/** This instance has stored a task, which no rival knows yet. */
		OWN_TASK

	}

	/** When this worker may claim the tasks that it finds. */
	private enum Turn {

		NOW,

		/** After a random wait, which spreads the tasks over the idle workers. */
		AFTER_RIVALS,

		/** After a pause, because the last command had no effect. */
		AFTER_PAUSE

	}

}
