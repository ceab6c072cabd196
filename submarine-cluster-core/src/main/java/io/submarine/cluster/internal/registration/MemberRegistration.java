package io.submarine.cluster.internal.registration;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.concurrent.BackOff;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.concurrent.Moment;
import io.submarine.cluster.internal.concurrent.SerialExecutor;
import io.submarine.cluster.internal.lease.LeaseKeeper;
import io.submarine.cluster.internal.lease.LeaseKeeper.Policy;
import io.submarine.cluster.internal.protocol.Heartbeat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this process a member of its cluster: registers its record under a lease, sends
 * heartbeats, registers again if the cluster has removed it while it was running, and
 * leaves at the end. An instance serves one run: a process that joins again creates
 * another.
 * <p>
 * Each registration writes all fields under a new lease, which identifies the
 * incarnation. The cluster ignores heartbeats of earlier incarnations.
 * <p>
 * <b>Two processes with the same key</b>: the key belongs to the process whose first
 * registration is the latest. Lease ids increase, so a process that starts replaces every
 * record with a lower lease, for example that of a predecessor that was killed a moment
 * ago. A process that was removed registers again only if no other process has registered
 * under the key since. A process that was replaced logs an error with both leases, ends
 * its own lease, and does not rejoin. Otherwise the two would replace each other for
 * ever.
 * <p>
 * Thread-safe. Only {@link #close} blocks. Failures are logged, and the attempt is
 * repeated. The record is created, and the listener called, on threads for user code.
 */
public final class MemberRegistration {

	private static final Logger logger = LoggerFactory.getLogger(MemberRegistration.class);

	private static final Duration THREAD_LIMIT = Duration.ofSeconds(1);

	private final ClusterClient client;

	private final Supplier<MemberRecord> record;

	private final HeartbeatSettings settings;

	private final Supplier<byte[]> usage;

	private final Listener listener;

	private final Executor callbacks;

	private final Loop loop;

	private final BackOff backOff;

	private final AtomicBoolean started = new AtomicBoolean();

	private final AtomicBoolean closed = new AtomicBoolean();

	private final CompletableFuture<Void> first = new CompletableFuture<>();

	private final CompletableFuture<Void> left = new CompletableFuture<>();

	/**
	 * Keeps the lease of the present incarnation; null while this process is not
	 * registered.
	 */
	private volatile @Nullable LeaseKeeper incarnation;

	/**
	 * The lease with which a process that was started under a lock has last registered;
	 * else 0.
	 */
	private volatile long startedAs;

	// The fields below are confined to the loop.

	private String key = "";

	/** The present lease, with or without a record; 0 for none. */
	private long lease;

	/** When the grant of that lease was requested. */
	private Moment requestedAt;

	/** Records of the key with a lease up to this one are replaced. */
	private long rank;

	/** The record has to be written. */
	private boolean unwritten;

	private State state = State.JOINING;

	private Activity activity = Activity.IDLE;

	private boolean failing;

	private boolean usageFailed;

	private boolean startedUnderLock;

	/** Runs when the call in flight is answered. */
	private @Nullable Runnable afterCall;

	/**
	 * Creates a registration that is not started.
	 * @param client the client, to be stopped after this is closed
	 * @param record creates the record each time it is written, always with the same key
	 * @param settings the times of heartbeats
	 * @param usage returns the resource usage for the next heartbeat, as JSON or empty,
	 * without blocking
	 * @param listener is notified when this process becomes a member or is removed
	 */
	public MemberRegistration(ClusterClient client, Supplier<MemberRecord> record, HeartbeatSettings settings,
			Supplier<byte[]> usage, Listener listener) {
		this.client = client;
		this.record = record;
		this.settings = settings;
		this.usage = usage;
		this.listener = listener;
		this.requestedAt = client.scheduler().clock().now();
		this.callbacks = new SerialExecutor(client.callbacks());
		this.loop = client.scheduler().newLoop("cluster-registration-" + client.cluster());
		this.backOff = new BackOff(settings.interval(), client.scheduler().newRandom());
	}

	/**
	 * Continues an earlier registration of this process, which is closed. If that was
	 * made under the lock of a start, this one does not need the lock, which has ended,
	 * and does not replace a process that was started since. Call it before
	 * {@link #start}.
	 * @param earlier the last registration
	 */
	public void continueAfter(MemberRegistration earlier) {
		this.startedAs = earlier.startedAs;
	}

	/**
	 * Begins to register in the background, and repeats that until it succeeds.
	 * @return completes with the first registration, on a thread for user code; fails
	 * with an {@link IllegalStateException} if this is closed, or this process is
	 * replaced by another one, before that
	 * @throws IllegalStateException if it was started or closed before
	 */
	public CompletionStage<Void> start() {
		if (this.closed.get() || !this.started.compareAndSet(false, true)) {
			throw new IllegalStateException(
					"a registration can start only once: this one was started or closed before");
		}
		String warning = this.settings.warning();
		if (warning != null) {
			logger.warn("Cluster '{}': {}", this.client.cluster(), warning);
		}
		this.loop.execute(() -> {
			this.rank = this.startedAs;
			if (this.rank != 0) {
				joined();
			}
			step();
		});
		return this.first.minimalCompletionStage();
	}

	/**
	 * Writes the record again under the same lease, because its fields have changed. Does
	 * nothing before the start, which writes all fields.
	 */
	public void refresh() {
		if (this.started.get()) {
			this.loop.execute(this::rewrite);
		}
	}

	/**
	 * Returns whether this process is a member: it has registered, and the cluster has
	 * confirmed a heartbeat within the heartbeat timeout.
	 * @return false also while that is uncertain
	 */
	public boolean isRegistered() {
		LeaseKeeper present = this.incarnation;
		return present != null && present.isHeld();
	}

	/**
	 * Returns the lease of the present incarnation.
	 * @return its id; 0 while this process is not registered
	 */
	public long leaseId() {
		LeaseKeeper present = this.incarnation;
		return (present != null) ? present.id() : 0;
	}

	/**
	 * Leaves the cluster, and waits until the cluster has confirmed it. Without an answer
	 * the cluster deletes the record after the heartbeat timeout. No task of this
	 * registration runs afterwards.
	 * @param limit the time limit
	 */
	public void close(Duration limit) {
		if (this.closed.compareAndSet(false, true)) {
			this.loop.execute(() -> leave(limit));
		}
		try {
			this.left.get(limit.toNanos(), TimeUnit.NANOSECONDS);
		}
		catch (ExecutionException | TimeoutException ex) {
			Throwable cause = ex.getCause();
			logger.info(
					"Cluster '{}' did not confirm that this member left: {}. It removes the member {} s after its"
							+ " last heartbeat",
					this.client.cluster(),
					(cause != null) ? cause.getMessage() : "no answer within " + limit.toMillis() + " ms",
					this.settings.timeout().toSeconds());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		this.loop.close(THREAD_LIMIT);
		endIncarnation();
		endWithoutRegistration("this member left before it was registered");
	}

	/**
	 * Makes the next call that a registration needs, one at a time: the first gets a
	 * lease, the second writes the record under it.
	 */
	private void step() {
		if (this.state == State.OVER || this.activity != Activity.IDLE) {
			return;
		}
		if (this.lease == 0) {
			Moment sentAt = this.loop.clock().now();
			call(() -> this.client.write("grant a lease to a member", MemberCommands.grant(this.settings.timeout()),
					this.settings.callLimit()), (reply) -> granted(reply.getLease().getId(), sentAt));
		}
		else if (this.unwritten) {
			this.unwritten = false;
			call(() -> CompletableFuture.supplyAsync(this.record, this.client.callbacks()), this::write);
		}
	}

	private void rewrite() {
		this.unwritten = true;
		step();
	}

	private void granted(long id, Moment sentAt) {
		this.lease = id;
		if (this.rank == 0) {
			this.rank = id;
		}
		this.unwritten = true;
		this.requestedAt = sentAt;
	}

	private void write(MemberRecord described) {
		this.startedUnderLock = described.lockKey() != null;
		// The lock of the start ends after the first registration.
		MemberRecord fields = (this.state == State.JOINING) ? described
				: new MemberRecord(described.key(), described.json(), null);
		if (this.key.isEmpty()) {
			this.key = fields.key();
		}
		if (!fields.key().equals(this.key)) {
			throw new IllegalStateException(
					"this member is '%s', it cannot become '%s'".formatted(this.key, fields.key()));
		}
		if (this.state == State.OVER) {
			return;
		}
		long with = this.lease;
		long before = this.rank;
		call(() -> this.client.write("register '%s'".formatted(this.key), MemberCommands.register(fields, with, before),
				this.settings.callLimit()),
				(reply) -> written(with, MemberCommands.newer(reply.getTransaction(), before)));
	}

	private void written(long with, long newer) {
		if (newer == MemberCommands.TOO_LATE) {
			leaveForGood(with,
					"The start of this process was abandoned: another process is or will be '%s' in cluster '%s'. This one does not join"
						.formatted(this.key, this.client.cluster()));
			return;
		}
		if (this.startedUnderLock && (newer == 0 || newer == with)) {
			this.startedAs = with;
		}
		if (newer == with) {
			// An earlier attempt was applied, but its answer was lost.
			joined();
			this.rank = with;
			this.unwritten = true;
			return;
		}
		if (newer != 0) {
			replaced(with, newer);
			return;
		}
		this.backOff.succeeded();
		this.failing = false;
		joined();
		if (leaseId() != with && this.lease == with) {
			this.rank = with;
			// The cluster may keep a member that it cannot hear, as during an election.
			LeaseKeeper keeper = new LeaseKeeper(with, this.requestedAt,
					new Policy(this.settings::nanosToNextHeartbeat, this.settings.timeout(), false), this.loop,
					(trusted) -> sendHeartbeat(with), (loss) -> this.loop.execute(() -> removed(with)));
			this.incarnation = keeper;
			logger.info("Registered '{}' in cluster '{}', with lease {}", this.key, this.client.cluster(), with);
			notify((listener) -> listener.registered(with));
			this.callbacks.execute(() -> this.first.complete(null));
			keeper.startNow();
		}
	}

	private void joined() {
		if (this.state == State.JOINING) {
			this.state = State.JOINED;
		}
	}

	private <T> void call(Supplier<CompletableFuture<T>> call, Consumer<T> then) {
		this.activity = Activity.CALLING;
		CompletableFuture<T> answer;
		try {
			answer = call.get();
		}
		catch (RuntimeException ex) {
			answer = CompletableFuture.failedFuture(ex);
		}
		var unused = answer.whenComplete((value, failure) -> this.loop.execute(() -> answered(value, failure, then)));
	}

	private <T> void answered(T value, @Nullable Throwable failure, Consumer<T> then) {
		this.activity = Activity.IDLE;
		try {
			if (failure != null) {
				failed((failure instanceof CompletionException && failure.getCause() != null) ? failure.getCause()
						: failure);
			}
			else {
				then.accept(value);
			}
		}
		catch (RuntimeException ex) {
			failed(ex);
		}
		Runnable end = this.afterCall;
		if (end != null) {
			end.run();
		}
		step();
	}

	private void failed(Throwable failure) {
		if (this.state == State.OVER) {
			return;
		}
		if (this.failing || this.client.view().status() != ClusterStatus.AVAILABLE) {
			// The status of the cluster is logged elsewhere, with its reason.
			logger.debug("This process could not be registered, trying again", failure);
		}
		else {
			logger.info("This process could not be registered in cluster '{}' yet, trying again: {}",
					this.client.cluster(), failure.toString());
		}
		this.failing = true;
		this.unwritten = true;
		this.activity = Activity.PAUSING;
		this.loop.schedule(() -> {
			this.activity = Activity.IDLE;
			step();
		}, this.backOff.pause(this.loop.clock().nanoTime()));
		if (failure instanceof NotAppliedException ex && ex.reason() == Reason.LEASE_NOT_FOUND) {
			removed(this.lease);
		}
	}

	private CompletableFuture<Long> sendHeartbeat(long of) {
		Heartbeat heartbeat = Heartbeat.newBuilder()
			.setKey(this.key)
			.setLeaseId(of)
			.setIntervalMillis((int) Math.min(Integer.MAX_VALUE, this.settings.interval().toMillis()))
			.setUsage(sampleUsage())
			.build();
		return this.client.heartbeat(heartbeat, this.settings.interval()).thenApplyAsync((reply) -> {
			if (reply.ttlMillis() != 0 && leaseId() == of) {
				checkHolder(of, reply.holder());
			}
			return reply.ttlMillis();
		}, this.loop);
	}

	private ByteString sampleUsage() {
		try {
			return ByteString.copyFrom(this.usage.get());
		}
		catch (Throwable ex) {
			if (!this.usageFailed) {
				logger.warn("Could not sample resource usage; heartbeats are sent without it", ex);
			}
			this.usageFailed = true;
			return ByteString.EMPTY;
		}
	}

	/** The lease exists, but the record may have another one, or be deleted. */
	private void checkHolder(long of, long holder) {
		if (holder > of) {
			replaced(of, holder);
		}
		else if (holder != of && this.lease == of) {
			logger.warn("Cluster '{}' has no record of '{}', lease {}: it is written again", this.client.cluster(),
					this.key, of);
			rewrite();
		}
	}

	private void endIncarnation() {
		LeaseKeeper last = this.incarnation;
		this.incarnation = null;
		if (last != null) {
			last.close();
		}
	}

	/** Registers again, because the lease has ended. */
	private void removed(long of) {
		if (this.state == State.OVER || this.lease != of) {
			return;
		}
		this.lease = 0;
		if (leaseId() == of) {
			endIncarnation();
			logger.warn("Cluster '{}' has removed '{}', lease {}: it registers again", this.client.cluster(), this.key,
					of);
			notify((listener) -> listener.lost(of, false));
		}
		step();
	}

	/** Gives the key to another process. */
	private void replaced(long of, long by) {
		leaveForGood(of,
				"Another process has registered as '%s' in cluster '%s', with lease %s; this one had %s and does not rejoin. Give each process an id of its own, or stop one of them"
					.formatted(this.key, this.client.cluster(), by, of));
	}

	private void leaveForGood(long of, String message) {
		if (this.state == State.OVER || this.lease != of) {
			return;
		}
		this.state = State.OVER;
		logger.error(message);
		endIncarnation();
		notify((listener) -> listener.lost(of, true));
		endWithoutRegistration(message);
		var unused = revoke(this.settings.callLimit());
	}

	/**
	 * Ends the lease, and with it the record. If the lease is being granted, that is
	 * awaited. A record that is being written is deleted, too: it was sent before.
	 */
	private void leave(Duration limit) {
		this.state = State.OVER;
		endIncarnation();
		Runnable end = () -> {
			this.afterCall = null;
			var unused = revoke(limit).whenComplete((reply, failure) -> {
				if (failure != null) {
					this.left.completeExceptionally(failure);
				}
				else {
					this.left.complete(null);
				}
			});
		};
		if (this.activity == Activity.CALLING && this.lease == 0) {
			this.afterCall = end;
		}
		else {
			end.run();
		}
	}

	/** Ends the lease. The cluster deletes the record, unless it has another lease. */
	private CompletableFuture<?> revoke(Duration limit) {
		long ending = this.lease;
		this.lease = 0;
		if (ending == 0) {
			return CompletableFuture.completedFuture(null);
		}
		return this.client.write("end the lease of '%s'".formatted(this.key), MemberCommands.revoke(ending), limit);
	}

	private void endWithoutRegistration(String reason) {
		this.callbacks.execute(() -> this.first.completeExceptionally(new IllegalStateException(reason)));
	}

	private void notify(Consumer<Listener> change) {
		this.callbacks.execute(() -> {
			try {
				change.accept(this.listener);
			}
			catch (Throwable ex) {
				logger.error("The listener of this member's registration failed", ex);
			}
		});
	}

	private enum State {

		/** Before the first registration. */
		JOINING,

		/** Has registered once, and does so again if it is removed. */
		JOINED,

		/** Has left or was replaced, and does not register again. */
		OVER

	}

	private enum Activity {

		IDLE,

		/** A call is in flight. */
		CALLING,

		/** Waits before the next attempt, after a failure. */
		PAUSING

	}

	/**
	 * Is notified whether this process is a member: on threads for user code, one call at
	 * a time, in order. It may block.
	 */
	public interface Listener {

		/**
		 * This process has registered.
		 * @param leaseId the lease of the new incarnation
		 */
		default void registered(long leaseId) {
		}

		/**
		 * This process is no longer a member, although it did not leave. It registers
		 * again, unless its key belongs to another process. A second call follows if the
		 * other process is discovered later.
		 * @param leaseId the lease that ended
		 * @param replaced whether the key belongs to another process, so that this one
		 * does not rejoin
		 */
		void lost(long leaseId, boolean replaced);

	}

}
