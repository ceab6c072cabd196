package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.client.lease.HeldLeases;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.EventEncoder;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.Heartbeat;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.stats.RetryQueueView;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * The low-level client for one cluster. It discovers the servers, tracks the Raft leader,
 * and maintains the session that makes it safe to retry writes. Every instance, including
 * a server, has one such client for each cluster that it uses. The public API is
 * implemented on top of this interface.
 * <p>
 * Implementations are thread-safe. No method blocks, except for {@link #stop} and the
 * first call on a client that has not been started yet.
 * <p>
 * The returned futures complete on engine threads, which must not be blocked. Never
 * return these futures to application code, and run application code only on
 * {@link #callbacks()}. Every future completes within its timeout. A future can fail only
 * with a {@link io.submarine.cluster.ClusterException}, which indicates whether a write
 * may have been applied.
 */
public interface ClusterClient extends AutoCloseable {

	/**
	 * Returns the name of the cluster.
	 * @return the cluster name
	 */
	String cluster();

	/**
	 * Returns the name that identifies the cluster in messages. In database mode, this is
	 * the name that the user has configured.
	 * @return the name for messages
	 */
	String displayName();

	/**
	 * Returns this instance's current view of the cluster. This method sends no request
	 * and can be called in any lifecycle state.
	 * @return a point-in-time view
	 */
	ClusterView view();

	/**
	 * Limits the time for which a lock is trusted without a renewal to the maximum that
	 * the servers have announced. A recovery waits only for that maximum before it grants
	 * the lock to another holder.
	 * @param wanted the time that this instance is configured with
	 * @return the given time, or the announced maximum if that is shorter
	 */
	Duration limitLockTrust(Duration wanted);

	/**
	 * Returns statistics about the writes that were passed to {@link #enqueue} and are
	 * not committed yet.
	 * @return a point-in-time view of the retry queue
	 */
	RetryQueueView retryQueue();

	/**
	 * Starts server discovery and returns immediately. Calls wait, up to their timeout,
	 * until a server has been found.
	 * <p>
	 * If the client has never been started, the first call starts it implicitly, after
	 * starting the local server if there is one. Once the client has been stopped, only
	 * this method restarts it.
	 */
	void start();

	/**
	 * Starts the client implicitly, in the same way as its first call would. Does nothing
	 * if the client is running or was stopped. This method may block or throw an
	 * exception.
	 */
	void startIfNew();

	/**
	 * Returns the wait that applies to the calling thread during the application's
	 * startup.
	 * @return the wait, which has no effect after the application has started
	 */
	StartupWait startupWait();

	/**
	 * Stops the client. First waits, up to the drain timeout, for the retry queue to
	 * become empty. Then closes the session, ends all watches, fails all pending calls
	 * and closes all connections.
	 */
	void stop();

	/**
	 * Returns whether the client has been started and not stopped since.
	 * @return {@code true} if the client is running, even if no server is currently
	 * reachable
	 */
	boolean isRunning();

	/**
	 * Returns whether the client has been stopped and not restarted since.
	 * @return {@code true} if the client was stopped; {@code false} if it is running or
	 * has never been started
	 */
	boolean isStopped();

	/**
	 * Equivalent to {@link #stop()}.
	 */
	@Override
	default void close() {
		stop();
	}

	/**
	 * Sends a write to the leader. The write is retried with the same request number
	 * until its outcome is known or the timeout expires, and is applied at most once.
	 * Writes from the same thread are applied in the order in which they were submitted.
	 * If the queue on this client or on the leader is full, the write fails immediately.
	 * @param what a description of the operation for error messages, such as
	 * {@code put 'notes/7'}
	 * @param command the command to send; the client fills in the session, the request
	 * number and the acknowledgment
	 * @param timeout how long to keep retrying
	 * @return a future with the reply; the future fails if the reply contains a failure
	 */
	CompletableFuture<Reply> write(String what, Command command, Duration timeout);

	/**
	 * Adds a write to the retry queue, to be committed in the background. Queued writes
	 * are committed as soon as possible, in the order in which they were enqueued. A
	 * subsequent {@link #write} to the same key is applied after the queued write.
	 * @param what a description of the operation for error messages
	 * @param change an unconditional put or delete
	 * @param replaceable whether a newer queued write to the same key may replace this
	 * write
	 * @return a future with the revision at which the write, or the newer write that
	 * replaced it, was committed
	 * @throws io.submarine.cluster.NotAppliedException if the retry queue is full or the
	 * client is not running
	 */
	CompletableFuture<Long> enqueue(String what, Operation change, boolean replaceable);

	/**
	 * Retries a write whose outcome was reported as unknown. If the write was already
	 * applied, the reply contains the original result. Otherwise, the write is applied
	 * now, or canceled if newer writes have been sent.
	 * @param request the request ID from the
	 * {@link io.submarine.cluster.OutcomeUnknownException}
	 * @param timeout how long to keep retrying
	 * @return a future with the reply, as for {@link #write}. The outcome remains unknown
	 * if the session ended or the request window overflowed before a result arrived, or
	 * if the results of newer timed-out writes have displaced that result
	 */
	CompletableFuture<Reply> resubmit(RequestId request, Duration timeout);

	/**
	 * Sends a query. The query is retried, also on other servers, until a server responds
	 * or the timeout expires.
	 * @param what a description of the operation for error messages
	 * @param query the data to read and the required consistency
	 * @param timeout how long to keep retrying
	 * @return a future with the reply; the future fails if the reply contains a failure
	 */
	CompletableFuture<QueryReply> query(String what, Query query, Duration timeout);

	/**
	 * Sends a query like {@link #query}, but tries the leader first even if the query has
	 * local consistency. The leader applies each write before the followers do.
	 * @param what a description of the operation for error messages
	 * @param query the data to read and the required consistency
	 * @param timeout how long to keep retrying
	 * @return a future with the reply, which may still come from a follower
	 */
	CompletableFuture<QueryReply> queryLeader(String what, Query query, Duration timeout);

	/**
	 * Renews the given leases. Concurrent calls are batched into one message.
	 * @param leaseIds the IDs of the leases to renew
	 * @param timeout how long to keep retrying
	 * @return a future with the time to live of each lease in milliseconds, in the order
	 * of the IDs; 0 means that the lease has expired or was revoked
	 */
	default CompletableFuture<List<Long>> keepAlive(List<Long> leaseIds, Duration timeout) {
		return keepAlive(leaseIds, timeout, () -> true);
	}

	/**
	 * Renews the given leases like {@link #keepAlive(List, Duration)}, but only while the
	 * caller still holds them.
	 * @param leaseIds the IDs of the leases to renew
	 * @param timeout how long to wait for a response
	 * @param held called on the client thread before each attempt, so it must not block.
	 * Once it has returned {@code false}, the request is not sent again
	 * @return a future with the time to live of each lease in milliseconds
	 */
	CompletableFuture<List<Long>> keepAlive(List<Long> leaseIds, Duration timeout, BooleanSupplier held);

	/**
	 * Returns the registry of leases that the client revokes during shutdown, while it
	 * can still send writes.
	 * @return the registry of the running client, or a registry that rejects every lease
	 * if the client is not running
	 */
	HeldLeases heldLeases();

	/**
	 * Sends a member's heartbeat, which renews the member's lease. Concurrent heartbeats
	 * are batched into one message.
	 * @param heartbeat the heartbeat to send
	 * @param timeout how long to keep retrying
	 * @return a future with the state of the member's lease and record, as known to the
	 * leader
	 */
	CompletableFuture<HeartbeatReply> heartbeat(Heartbeat heartbeat, Duration timeout);

	/**
	 * Opens a stream that returns all entries under a key prefix, read at a single
	 * revision.
	 * @param request the prefix and the read options
	 * @param receiver receives the requested pages; its {@code onFailure} method is
	 * called if the connection to the server is lost after the first page
	 * @return a handle for requesting pages
	 */
	StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver);

	/**
	 * Adds a reader of the change feed. All readers share one stream from the server. If
	 * the connection to the server is lost, reading resumes on another server without
	 * skipping or duplicating items.
	 * @param request the start revision and the filter that selects the items
	 * @param receiver receives the requested chunks; its {@code onFailure} method is
	 * called only when this client stops
	 * @return a handle for requesting chunks
	 */
	StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver);

	/**
	 * Like {@link #feed}, but may omit the keys that are longer than the prefixes.
	 * @param request the start revision and the filter, whose prefix is a complete key
	 * @param receiver receives the requested chunks
	 * @return a handle for requesting chunks
	 */
	StreamCall feedOfKey(FeedRequest request, StreamReceiver<FeedChunk> receiver);

	/**
	 * Registers a task to run when the application starts this client explicitly. The
	 * client may already be running before that, because a call made during bean creation
	 * starts it implicitly.
	 * @param what a description of the task for messages
	 * @param task the task, which must not block; application startup waits for the
	 * future that it returns
	 * @return {@code false} if the application has already started this client, in which
	 * case the task is not run
	 */
	boolean atStart(String what, Supplier<CompletableFuture<?>> task);

	/**
	 * Sets the encoder for events that are published as part of a transaction.
	 * @param encoder the encoder of this instance's event publisher
	 */
	void encodeEventsWith(EventEncoder encoder);

	/**
	 * Returns the encoder for events that are published as part of a transaction.
	 * @return the encoder
	 */
	EventEncoder eventEncoder();

	/**
	 * Returns the encoder for tasks that are enqueued as part of a transaction.
	 * @return the encoder, which takes a task of the public API
	 */
	Function<Object, TaskEdit> taskEncoder();

	/**
	 * Returns the rules by which direct calls follow committed database transactions.
	 * @return the same object for each call
	 */
	Precedence precedence();

	/**
	 * Returns the server that runs in this process, whose state can be read directly.
	 * @return the local server, or {@code null} if this instance has no server, or if the
	 * client is using other servers because the local server is still starting or is not
	 * a voter
	 */
	@Nullable LocalServer localServer();

	/**
	 * Returns the scheduler that provides the clock and the threads for this client and
	 * for all components that use it.
	 * @return the scheduler
	 */
	Scheduler scheduler();

	/**
	 * Returns the executor for application code, such as functions chained to futures.
	 * Each task gets a virtual thread, so the application's own virtual threads can delay
	 * it. Nothing that must happen in time may run here.
	 * @return an executor that never rejects a task
	 */
	Executor callbacks();

	/**
	 * Returns the executor for steps that can block but must start in time, such as
	 * {@code onLost} callbacks. It starts a platform thread if none is idle, so a
	 * component with many tasks that can block must run them serially.
	 * @return an executor that never rejects a task
	 */
	Executor services();

	/**
	 * Returns the executor for watch listeners. There can be thousands of watches, so
	 * they share a small number of threads. Nothing other than watches may depend on
	 * these threads, because listeners can block all of them.
	 * @return an executor on which a blocking task is allowed but delays other watches
	 */
	Executor watchers();

	/**
	 * Returns the number of watches that are open or being opened.
	 * @return the counter, which the watches update
	 */
	AtomicInteger openWatches();

	/**
	 * Returns the entries that open watches cannot deserialize.
	 * @return the registry, which the watches update
	 */
	StaleEntries staleEntries();

	/**
	 * Returns the executor for short internal tasks of the library.
	 * @return an executor that must not be used to run application code
	 */
	Executor ownTasks();

}
