package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.RetryQueueView;
import io.submarine.cluster.internal.concurrent.Scheduler;
import io.submarine.cluster.internal.lease.HeldLeases;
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
import org.jspecify.annotations.Nullable;

/**
 * The client of one cluster. It finds the servers, follows the leader, and holds the
 * session that makes retries safe. Every process has one for each of its clusters, server
 * or not. The API packages are made of its calls.
 * <p>
 * Thread-safe. No method blocks, except {@link #stop}, {@link #enqueue} with a journal,
 * and the first call of a client that was not started.
 * <p>
 * Futures complete on threads of the engine. Never hand one to a user, and run user code
 * only on {@link #callbacks()}. Every future completes within its time limit. It fails
 * only with a {@link io.submarine.cluster.ClusterException}, which says whether a write
 * may have been applied.
 */
public interface ClusterClient extends AutoCloseable {

	/**
	 * The name of the cluster.
	 * @return the name
	 */
	String cluster();

	/**
	 * How this process sees its cluster now. Sends no message and works in every state.
	 * @return a view of this moment
	 */
	ClusterView view();

	/**
	 * The writes of {@link #enqueue} that are not committed yet.
	 * @return a view of this moment
	 */
	RetryQueueView retryQueue();

	/**
	 * Starts to look for servers, and returns at once. Calls wait within their time
	 * limits until a server is found. The first call starts the client if needed, and
	 * before it the server in this process. After a stop, only this method starts the
	 * client again.
	 */
	void start();

	/** Starts this client as its first call would. That may block or throw. */
	void startIfNew();

	/**
	 * Waits, within the drain timeout, until the retry queue is empty. Then ends the
	 * session, all watches and all pending calls, and closes every connection.
	 */
	void stop();

	/**
	 * Whether the client was started and not stopped.
	 * @return true also while no server can be reached
	 */
	boolean isRunning();

	/**
	 * Whether the client was stopped, and not started again.
	 * @return false also before its first start
	 */
	boolean isStopped();

	/** The same as {@link #stop()}. */
	@Override
	default void close() {
		stop();
	}

	/**
	 * Sends a write. It is sent again under the same request number until its outcome is
	 * known or the time is up, and is applied at most once. The writes of one thread are
	 * applied in their order. If a queue is full, here or at the leader, the write fails
	 * at once.
	 * @param what the operation and its object for messages, as in {@code put 'notes/7'}
	 * @param command the write; the client sets its session, number and acknowledgement
	 * @param timeout how long to try
	 * @return the reply; a reply with a failure fails the future
	 */
	CompletableFuture<Reply> write(String what, Command command, Duration timeout);

	/**
	 * Enqueues a write that no caller waits for. It is committed as soon as possible,
	 * after those that were enqueued before it. A later {@link #write} to the same key is
	 * applied later.
	 * @param what the operation and its object, for messages
	 * @param change a put or a deletion, without a condition
	 * @param replaceable whether a later one to the same key makes it superfluous
	 * @return the revision of the change once it is committed, or of the newer one that
	 * has replaced it
	 * @throws io.submarine.cluster.NotAppliedException if the retry queue is full or this
	 * client does not run
	 */
	CompletableFuture<Long> enqueue(String what, Operation change, boolean replaceable);

	/**
	 * Asks again for a write whose outcome was reported as unknown. If it was applied,
	 * the reply is the first result; if not, it is applied now.
	 * @param request the id in the {@link io.submarine.cluster.OutcomeUnknownException}
	 * @param timeout how long to try
	 * @return as of {@link #write}. The outcome stays unknown if the session has ended,
	 * or about {@code max-pending} later writes were made
	 */
	CompletableFuture<Reply> resubmit(RequestId request, Duration timeout);

	/**
	 * Reads. The query is sent again, also to other servers, until it is answered or the
	 * time is up.
	 * @param what the operation and its object, for messages
	 * @param query what to read, and how new it must be
	 * @param timeout how long to try
	 * @return the answer; an answer with a failure fails the future
	 */
	CompletableFuture<QueryReply> query(String what, Query query, Duration timeout);

	/**
	 * As {@link #query}, but also a local query goes to the leader first, which has each
	 * write before the followers do.
	 * @param what the operation and its object, for messages
	 * @param query what to read, and how new it must be
	 * @param timeout how long to try
	 * @return the answer of any server
	 */
	default CompletableFuture<QueryReply> queryLeader(String what, Query query, Duration timeout) {
		return query(what, query, timeout);
	}

	/**
	 * Renews leases. Many calls travel in one message.
	 * @param leaseIds the leases
	 * @param timeout how long to try
	 * @return the time to live of each lease in milliseconds, in order; 0 if it has ended
	 */
	CompletableFuture<List<Long>> keepAlive(List<Long> leaseIds, Duration timeout);

	/**
	 * The leases that this client revokes when it stops, while writes are still possible.
	 * @return those of the present run; while there is none, it accepts no lease
	 */
	HeldLeases heldLeases();

	/**
	 * Sends a member's heartbeat, which renews its lease. Many travel in one message.
	 * @param heartbeat the heartbeat
	 * @param timeout how long to try
	 * @return what the leader knows of the member
	 */
	CompletableFuture<HeartbeatReply> heartbeat(Heartbeat heartbeat, Duration timeout);

	/**
	 * Reads all entries under a prefix at one revision.
	 * @param request what to read
	 * @param receiver gets the pages that are asked for; {@code onFailure} if the server
	 * is lost after the first page
	 * @return asks for pages
	 */
	StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver);

	/**
	 * Reads the feed, and continues at another server when one is lost. No item is
	 * missing or repeated.
	 * @param request where to begin and what to leave out
	 * @param receiver gets the chunks that are asked for; {@code onFailure} only when
	 * this client stops
	 * @return asks for chunks
	 */
	StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver);

	/**
	 * Runs a task when the application starts this client, if it has not yet. (Calls may
	 * have started the client before, while the application creates its beans.)
	 * @param what names the task, for messages
	 * @param task must not block; the application's start waits for its result
	 * @return false if the application has started this client: the task does not run
	 */
	boolean atStart(String what, Supplier<CompletableFuture<?>> task);

	/**
	 * Sets how transactions encode their events.
	 * @param encoder the encoder of this process's publisher of events
	 */
	void encodeEventsWith(EventEncoder encoder);

	/**
	 * How transactions encode their events.
	 * @return the encoder
	 */
	EventEncoder eventEncoder();

	/**
	 * The server in this process, whose state can be read directly.
	 * @return null in a process without a server, and while other servers are used
	 * because it has no vote or is starting
	 */
	@Nullable LocalServer localServer();

	/**
	 * The time and the threads of this client, and of all parts that use it.
	 * @return the scheduler
	 */
	Scheduler scheduler();

	/**
	 * Runs user code: functions that are chained to futures, and listeners of leases,
	 * members and the status. A task that blocks delays no other.
	 * @return an executor that rejects no task
	 */
	Executor callbacks();

	/**
	 * Runs the listeners of watches. There may be thousands of watches, so they share a
	 * few threads. Nothing else may depend on these threads.
	 * @return an executor whose tasks may block, and then delay other watches
	 */
	Executor watchers();

	/**
	 * Runs short tasks of the library itself.
	 * @return an executor for tasks without user code
	 */
	Executor ownTasks();

}
