package io.submarine.cluster.internal.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.lease.LeaseCommands;
import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.client.lease.LeaseKeeper.Policy;
import io.submarine.cluster.internal.protocol.Heartbeat;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Moment;
import io.submarine.cluster.internal.support.concurrent.SerialExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps this instance registered as a member of its cluster. It writes the member record
 * under a lease, sends heartbeats, registers again if the cluster removes the member
 * while the instance is still running, and deregisters when it is closed. A closed object
 * cannot be reused, so an instance that rejoins creates a new one.
 * <p>
 * Each registration writes the complete record under a new lease. The lease ID identifies
 * that registration, which is called an <em>incarnation</em>. The cluster ignores
 * heartbeats from earlier incarnations.
 * <p>
 * <b>Duplicate keys</b>: If two instances use the same key, the key belongs to the
 * instance whose first registration is more recent. Lease IDs increase over time, so a
 * starting instance replaces any record with a lower lease ID, such as the record of a
 * predecessor that has just been killed. An instance that the cluster has removed
 * registers again only if no other instance has registered under the key in the meantime.
 * An instance that has been replaced logs an error with both lease IDs, revokes its own
 * lease, and does not rejoin. Otherwise, the two instances would replace each other
 * indefinitely.
 * <p>
 * This class is thread-safe, and only {@link #close} blocks. Failed attempts are logged
 * and retried. The record supplier and the listener are called on the client's callback
 * threads, which are reserved for application code.
 */
public final class MemberRegistration {

	private static final Logger logger = Loggers.get(MemberRegistration.class);

	private static final Duration THREAD_STOP_TIMEOUT = Duration.ofSeconds(1);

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

	private final LogLimiter failureMessage = new LogLimiter();

	private final LogLimiter recordWarning = new LogLimiter();

	private final LogLimiter usageWarning = new LogLimiter();

	private final CompletableFuture<Void> first = new CompletableFuture<>();

	private final CompletableFuture<Object> left = new CompletableFuture<>();

	/**
	 * Renews the lease of the current incarnation, or is {@code null} while this instance
	 * is not registered.
	 */
	private volatile @Nullable LeaseKeeper incarnation;

	/**
	 * The ID of the lease with which this process last registered if a server launched
	 * the process under a start lock, and 0 otherwise.
	 */
	private volatile long startedAs;

	// The remaining fields are accessed only on the event loop.

	private String key = "";

	/**
	 * The ID of the current lease, or 0 if there is none. The record may not have been
	 * written under this lease yet.
	 */
	private long lease;

	/**
	 * The time at which the request to grant the current lease was sent.
	 */
	private Moment requestedAt;

	/**
	 * The highest lease ID that an existing record under the key may have in order to be
	 * replaced by this instance.
	 */
	private long rank;

	/**
	 * Whether the record still needs to be written.
	 */
	private boolean unwritten;

	/** The callers that wait until the record has no unwritten changes. */
	private final List<CompletableFuture<Void>> awaitingWrite = new ArrayList<>();

	private State state = State.JOINING;

	private Activity activity = Activity.IDLE;

	private boolean startedUnderLock;

	/**
	 * A task to run when the in-flight call completes.
	 */
	private @Nullable Runnable afterCall;

	/**
	 * Creates a registration without starting it.
	 * @param client the client, which must not be stopped until this registration has
	 * been closed
	 * @param record supplies the record each time it is written, and must always use the
	 * same key
	 * @param settings the heartbeat settings
	 * @param usage supplies the resource usage for the next heartbeat as JSON or as an
	 * empty array, and must not block
	 * @param listener the listener to notify when this instance registers or is removed
	 */
	public MemberRegistration(ClusterClient client, Supplier<MemberRecord> record, HeartbeatSettings settings,
			Supplier<byte[]> usage, Listener listener) {
		this.client = client;
		this.record = record;
		this.settings = settings;
		this.usage = usage;
		this.listener = listener;
		this.requestedAt = client.scheduler().clock().now();
		this.callbacks = new SerialExecutor(client.services());
		this.loop = client.scheduler().newLoop("cluster-registration-" + client.cluster());
		this.backOff = new BackOff(settings.interval(), client.scheduler().newRandom());
	}

	/**
	 * Makes this registration the successor of an earlier, closed registration of this
	 * instance. Must be called before {@link #start}.
	 * <p>
	 * This matters for a process that a server launched under a start lock. That lock is
	 * released after the first registration, so the successor does not require the lock.
	 * The successor also does not replace a process that has been started in the
	 * meantime.
	 * @param earlier the previous registration
	 */
	public void continueAfter(MemberRegistration earlier) {
		this.startedAs = earlier.startedAs;
	}

	/**
	 * Starts registering in the background, and retries until the registration succeeds.
	 * @return a stage that completes on a callback thread after the first successful
	 * registration. It fails with an {@link IllegalStateException} if, before then, this
	 * registration is closed or another instance takes over the key.
	 * @throws IllegalStateException if this registration has already been started or
	 * closed
	 */
	public CompletionStage<Void> start() {
		if (this.closed.get() || !this.started.compareAndSet(false, true)) {
			throw new IllegalStateException(
					"This member registration has already been started or closed. A registration can be "
							+ "started only once.");
		}
		String warning = this.settings.warning();
		if (warning != null) {
			logger.warn("Cluster '{}': {}", this.client.displayName(), warning);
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
	 * Rewrites the record under the current lease. Call this method when the fields of
	 * the record have changed. It does nothing before {@link #start}, because starting
	 * writes the complete record anyway.
	 */
	public void refresh() {
		if (this.started.get()) {
			this.loop.execute(this::rewrite);
		}
	}

	/**
	 * Like {@link #refresh}, but waits for up to the given time until the cluster has
	 * stored the record. The write is retried after that time too.
	 */
	void refreshAndWait(Duration limit) {
		if (!this.started.get()) {
			return;
		}
		CompletableFuture<Void> written = new CompletableFuture<>();
		this.loop.execute(() -> {
			this.awaitingWrite.add(written);
			rewrite();
		});
		Callbacks
			.await(written, limit,
					(ex) -> logger.info("Cluster '{}' has not stored the changed record of this "
							+ "member within {} ms. Until it does, the other instances see the previous record.",
							this.client.displayName(), limit.toMillis()));
	}

	/**
	 * Returns whether this instance is known to be a member, which means that it has
	 * registered and that the cluster has confirmed a heartbeat within the heartbeat
	 * timeout.
	 * @return {@code true} if this instance is a member, or {@code false} if it is not or
	 * if its membership is uncertain
	 */
	public boolean isRegistered() {
		LeaseKeeper present = this.incarnation;
		return present != null && present.isHeld();
	}

	/**
	 * Returns the ID of the lease of the current incarnation.
	 * @return the lease ID, or 0 if this instance is not registered
	 */
	public long leaseId() {
		LeaseKeeper present = this.incarnation;
		return (present != null) ? present.id() : 0;
	}

	/**
	 * Deregisters this instance and waits for the cluster to confirm the removal. If the
	 * request does not reach the cluster, the cluster deletes the record after the
	 * heartbeat timeout. No task of this registration runs after this method returns.
	 * @param limit the maximum time to wait for the confirmation
	 */
	public void close(Duration limit) {
		if (this.closed.compareAndSet(false, true)) {
			this.loop.execute(() -> leave(limit));
		}
		Callbacks.await(this.left, limit,
				(ex) -> logger.info(
						"Cluster '{}' did not confirm the deregistration of this member. If the member is still "
								+ "registered, the cluster removes it {} s after its last heartbeat. Cause: {}",
						this.client.displayName(), this.settings.timeout().toSeconds(), (ex.getCause() != null)
								? ex.getCause().getMessage() : "no response within " + limit.toMillis() + " ms"));
		this.loop.close(THREAD_STOP_TIMEOUT);
		endIncarnation();
		endWithoutRegistration("This instance left the cluster before it was registered as a member");
	}

	/**
	 * Makes the next call that the registration needs, unless a call is in flight or a
	 * retry is pending. The first call obtains a lease, and the second call writes the
	 * record under that lease.
	 */
	private void step() {
		if (this.state == State.OVER || this.activity != Activity.IDLE) {
			return;
		}
		if (this.lease == 0) {
			Moment sentAt = this.loop.clock().now();
			call(() -> this.client.write("The request to grant a member lease",
					LeaseCommands.grant(this.settings.timeout()), this.settings.callTimeout()),
					(reply) -> granted(reply.getLease().getId(), sentAt));
		}
		else if (this.unwritten) {
			this.unwritten = false;
			call(() -> CompletableFuture.supplyAsync(this::createRecord, this.client.services()), this::write);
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
		// Only the first registration requires the start lock, because the lock is
		// released after that registration.
		MemberRecord fields = (this.state == State.JOINING) ? described
				: new MemberRecord(described.key(), described.json(), null);
		if (this.key.isEmpty()) {
			this.key = fields.key();
		}
		if (!fields.key().equals(this.key)) {
			throw new IllegalStateException(
					"The key of a member cannot change from '%s' to '%s'".formatted(this.key, fields.key()));
		}
		if (this.state == State.OVER) {
			return;
		}
		long with = this.lease;
		long before = this.rank;
		call(() -> this.client.write("register '%s'".formatted(this.key), MemberCommands.register(fields, with, before),
				this.settings.callTimeout()),
				(reply) -> written(with, MemberCommands.newer(reply.getTransaction(), before)));
	}

	private void written(long with, long newer) {
		if (newer == MemberCommands.TOO_LATE) {
			leavePermanently(with,
					("The attempt to start this process was abandoned, and another process has registered or "
							+ "will register as '%s' in cluster '%s'. This process will not join the cluster.")
						.formatted(this.key, this.client.displayName()));
			return;
		}
		if (this.startedUnderLock && (newer == 0 || newer == with)) {
			this.startedAs = with;
		}
		if (newer == with) {
			// The record already has this lease, so an earlier attempt was applied but
			// its response was lost.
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
		this.failureMessage.reset();
		if (!this.unwritten) {
			this.awaitingWrite.forEach((waiter) -> waiter.complete(null));
			this.awaitingWrite.clear();
		}
		joined();
		if (leaseId() != with && this.lease == with) {
			this.rank = with;
			// Do not give up the lease when heartbeats go unconfirmed. The cluster may
			// keep the member even though it receives no heartbeats, for example during
			// a Raft leader election.
			LeaseKeeper keeper = new LeaseKeeper(with, this.requestedAt,
					new Policy(this.settings::nanosToNextHeartbeat, this.settings.timeout(), false), this.loop,
					(timeout, held) -> sendHeartbeat(with), (loss) -> this.loop.execute(() -> removed(with)));
			this.incarnation = keeper;
			logger.debug("Registered member '{}' in cluster '{}' with lease {}", this.key, this.client.displayName(),
					with);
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
		catch (RuntimeException | Error ex) {
			answer = CompletableFuture.failedFuture(ex);
		}
		var _ = answer.whenComplete(
				Callbacks.logged((value, failure) -> this.loop.execute(() -> onResponse(value, failure, then))));
	}

	private <T> void onResponse(T value, @Nullable Throwable failure, Consumer<T> then) {
		this.activity = Activity.IDLE;
		try {
			if (failure != null) {
				failed(Callbacks.unwrap(failure));
			}
			else {
				then.accept(value);
			}
		}
		catch (RuntimeException | Error ex) {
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
		if (!this.failureMessage.once() || this.client.view().status() != ClusterStatus.AVAILABLE) {
			// Use the debug level for repeated failures and while the cluster is not
			// available. The cluster status and the reason for it are logged elsewhere.
			logger.debug("Could not register this instance as a member. The registration will be retried.", failure);
		}
		else {
			logger.info("Could not register this instance as a member of cluster '{}'. The registration will be "
					+ "retried. Cause: {}", this.client.displayName(), failure.toString());
		}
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

	/**
	 * Warns about a failure, because no other message would report a record that can
	 * never be created.
	 */
	private MemberRecord createRecord() {
		try {
			MemberRecord created = this.record.get();
			this.recordWarning.reset();
			return created;
		}
		catch (RuntimeException | Error ex) {
			if (!this.closed.get() && this.recordWarning.once()) {
				logger.warn("Cannot create the member record of this instance for cluster '{}'. The other instances "
						+ "do not see the record until a retry succeeds.", this.client.displayName(), ex);
			}
			throw ex;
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
			if (this.usageWarning.once()) {
				logger.warn("Could not sample the resource usage of this instance. Heartbeats are sent without usage "
						+ "data while sampling fails. This warning is logged only once.", ex);
			}
			return ByteString.EMPTY;
		}
	}

	/**
	 * Checks that the member's entry is still bound to this instance's lease. Even though
	 * the lease is alive, another instance may have replaced the record, or the record
	 * may have been deleted.
	 */
	private void checkHolder(long of, long holder) {
		if (holder > of) {
			replaced(of, holder);
		}
		else if (holder != of && this.lease == of) {
			logger.warn("Cluster '{}' no longer holds the record of member '{}' with lease {}. This instance "
					+ "will write the record again.", this.client.displayName(), this.key, of);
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

	/**
	 * Handles the expiry or revocation of the given lease by registering again with a new
	 * lease.
	 */
	private void removed(long of) {
		if (this.state == State.OVER || this.lease != of) {
			return;
		}
		this.lease = 0;
		if (leaseId() == of) {
			endIncarnation();
			logger.warn(
					"Cluster '{}' has removed member '{}' because its lease expired, was revoked, or was dropped by a restore "
							+ "or a recovery. This instance is still running, so it registers again.",
					this.client.displayName(), MemberRecord.id(this.key));
			notify((listener) -> listener.lost(of, false));
		}
		step();
	}

	/**
	 * Gives up the registration permanently because another instance has registered under
	 * the same key.
	 */
	private void replaced(long of, long by) {
		leavePermanently(of,
				("Another instance has registered as '%s' in cluster '%s' with lease %s. This instance "
						+ "had lease %s and will not rejoin. Give each instance a unique member ID "
						+ "(submarine.cluster.member.id for a client), or stop one of the two instances.")
					.formatted(this.key, this.client.displayName(), by, of));
	}

	private void leavePermanently(long of, String message) {
		if (this.state == State.OVER || this.lease != of) {
			return;
		}
		this.state = State.OVER;
		logger.error(message);
		endIncarnation();
		notify((listener) -> listener.lost(of, true));
		endWithoutRegistration(message);
		var _ = revoke(this.settings.callTimeout());
	}

	/**
	 * Revokes the lease, which also deletes the record. If a request to grant a lease is
	 * in flight, the lease is revoked after the response arrives. An in-flight write of
	 * the record needs no such delay, because the write was sent first and the revocation
	 * therefore deletes that record as well.
	 */
	private void leave(Duration limit) {
		this.state = State.OVER;
		endIncarnation();
		Runnable end = () -> {
			this.afterCall = null;
			var _ = revoke(limit).whenComplete(Callbacks.completing(this.left));
		};
		if (this.activity == Activity.CALLING && this.lease == 0) {
			this.afterCall = end;
		}
		else {
			end.run();
		}
	}

	/**
	 * Revokes the current lease, if there is one. The cluster deletes the member record
	 * unless the record is now bound to a different lease.
	 */
	private CompletableFuture<?> revoke(Duration limit) {
		long ending = this.lease;
		this.lease = 0;
		if (ending == 0) {
			return CompletableFuture.completedFuture(null);
		}
		return this.client.write("The request to revoke the lease of '%s'".formatted(this.key),
				LeaseCommands.revoke(ending), limit);
	}

	private void endWithoutRegistration(String reason) {
		this.callbacks.execute(() -> this.first.completeExceptionally(new IllegalStateException(reason)));
	}

	private void notify(Consumer<Listener> change) {
		this.callbacks.execute(() -> Callbacks.guard(() -> change.accept(this.listener),
				(ex) -> logger.error("The listener for this instance's member registration threw an exception", ex)));
	}

	private enum State {

		/**
		 * The instance has not completed its first registration yet.
		 */
		JOINING,

		/**
		 * The instance has registered at least once, and registers again if the cluster
		 * removes it.
		 */
		JOINED,

		/**
		 * The instance has deregistered or has been replaced, and does not register
		 * again.
		 */
		OVER

	}

	private enum Activity {

		IDLE,

		/** A call is in flight. */
		CALLING,

		/**
		 * An attempt has failed, and the registration is waiting before it retries.
		 */
		PAUSING

	}

	/**
	 * Callback for changes to the registration of this instance. The methods are called
	 * in order, one at a time, on the client's callback threads, and they may block.
	 */
	public interface Listener {

		/**
		 * Called when this instance has registered as a member.
		 * @param leaseId the lease ID of the new incarnation
		 */
		default void registered(long leaseId) {
		}

		/**
		 * Called when this instance is no longer a member even though it did not
		 * deregister. The instance registers again unless another instance has taken over
		 * its key. If the takeover is detected only later, this method is called a second
		 * time with {@code replaced} set to {@code true}.
		 * @param leaseId the ID of the lease that was lost
		 * @param replaced whether another instance has taken over the key, in which case
		 * this instance does not rejoin
		 */
		void lost(long leaseId, boolean replaced);

	}

}
