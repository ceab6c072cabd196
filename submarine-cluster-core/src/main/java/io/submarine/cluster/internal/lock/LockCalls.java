package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.client.feed.PrefixReader;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.RecoveringLoop;
import io.submarine.cluster.lock.ClusterLocks;
import org.slf4j.Logger;

/**
 * Sends the cluster requests that the lock protocol needs. This class is also the
 * executor for the loop on which the responses are handled.
 */
final class LockCalls implements Executor {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	private static final Duration PAUSE = Duration.ofMillis(100);

	/**
	 * The timeout of {@link #listAfterDeletion}, which limits how long an unresponsive
	 * server can delay a waiter.
	 */
	private static final Duration DELETION_TIMEOUT = Duration.ofMillis(500);

	/**
	 * The maximum number of concurrent {@link #listAfterDeletion} requests. A server
	 * stops reading from a client that has too many pending requests, which would delay
	 * writes and lease renewals.
	 */
	private static final int MAX_DELETION_QUERIES = 64;

	final ClusterClient client;

	final Duration timeout;

	final Loop loop;

	/**
	 * The view of {@link #loop} for protocol steps, which runs {@link #recovery} after a
	 * step has failed.
	 */
	private final Loop steps;

	private final AtomicInteger deletionQueries = new AtomicInteger();

	private final LogLimiter misuseWarning = new LogLimiter();

	/** Restores the state of the locks after a protocol step has thrown. */
	volatile Runnable recovery = () -> {
	};

	LockCalls(ClusterClient client, Duration timeout, Loop loop) {
		this.client = client;
		this.timeout = timeout;
		this.loop = loop;
		this.steps = new RecoveringLoop(loop, () -> this.recovery.run());
	}

	@Override
	public void execute(Runnable step) {
		this.steps.execute(step);
	}

	long nanoTime() {
		return this.loop.clock().nanoTime();
	}

	/**
	 * Warns about a call that is probably a programming error, and includes the caller's
	 * stack trace. Each problem is logged only once, because the usage may be
	 * intentional. Any thread can call this method.
	 * @param problem a constant text that follows the name of the lock
	 */
	void warnOfMisuse(String lock, String problem) {
		if (this.misuseWarning.onceFor(problem)) {
			logger.warn("Lock '{}' {}. This warning is logged only once.", Ticket.storedName(lock), problem,
					new Throwable("Stack trace of the call"));
		}
	}

	/**
	 * Passes the response or the failure of a request to the matching callback, on this
	 * executor.
	 */
	<T> void when(CompletableFuture<T> answer, Consumer<T> answered, Consumer<Throwable> failed) {
		var _ = answer.whenComplete(Callbacks.logged((value, failure) -> execute(() -> {
			if (failure == null) {
				answered.accept(value);
			}
			else {
				failed.accept(Callbacks.unwrap(failure));
			}
		})));
	}

	NotAppliedException noAnswer() {
		ClusterView view = this.client.view();
		return new NotAppliedException(Reason.NO_QUORUM,
				"The cluster did not respond within %s ms: %s".formatted(this.timeout.toMillis(),
						Objects.requireNonNullElse(view.detail(), "the cluster is slow or unreachable")),
				null);
	}

	/**
	 * Stores a ticket. If the outcome of the write is unknown, the same request is
	 * resubmitted until it can no longer be applied. When {@code failed} is called, the
	 * ticket may therefore exist, but it cannot be created later.
	 */
	void put(Put ticket, Consumer<Reply> done, Consumer<Throwable> failed) {
		settle(write("put '" + ticket.getKey() + "'", Command.newBuilder().setPut(ticket)), done, failed);
	}

	/**
	 * Deletes one ticket and stores the next in the same write, which is settled like a
	 * {@link #put}.
	 * @param done receives the reply as if it belonged to the put alone
	 */
	void replace(String released, Put ticket, Consumer<Reply> done, Consumer<Throwable> failed) {
		Transaction.Builder both = Transaction.newBuilder();
		both.addSuccessBuilder().getDeleteBuilder().setKey(released);
		both.addSuccessBuilder().setPut(ticket);
		settle(release(released, Command.newBuilder().setTransaction(both)),
				(reply) -> done.accept(reply.toBuilder().setPut(reply.getTransaction().getResults(1).getPut()).build()),
				failed);
	}

	/** The next holder's events must follow those that were committed under the lock. */
	private CompletableFuture<Reply> release(String key, Command.Builder command) {
		return this.client.precedence().afterEvents(() -> write("delete '" + key + "'", command));
	}

	private void settle(CompletableFuture<Reply> put, Consumer<Reply> done, Consumer<Throwable> failed) {
		when(put, done, (failure) -> {
			RequestId request = (failure instanceof OutcomeUnknownException unknown) ? unknown.request() : null;
			if (request != null) {
				this.steps.schedule(() -> settle(this.client.resubmit(request, this.timeout), done, failed), PAUSE);
			}
			else {
				failed.accept(failure);
			}
		});
	}

	/**
	 * Deletes a ticket, retrying until the cluster confirms the deletion or the client
	 * has stopped.
	 * @param done called when the deletion is confirmed or the client has stopped
	 * @param failed called after each failed attempt
	 * @param backOff determines the pauses between the attempts
	 */
	void delete(String key, Runnable done, Consumer<Throwable> failed, BackOff backOff) {
		when(release(key, Command.newBuilder().setDelete(Delete.newBuilder().setKey(key))), (reply) -> done.run(),
				(failure) -> {
					failed.accept(failure);
					if (this.client.isRunning()) {
						retry(() -> delete(key, done, failed, backOff), backOff);
					}
					else {
						done.run();
					}
				});
	}

	BackOff backOff() {
		return new BackOff(Duration.ofSeconds(1), this.client.scheduler().newRandom());
	}

	void retry(Runnable step, BackOff backOff) {
		this.steps.schedule(step, PAUSE.plusNanos(backOff.pause(nanoTime())));
	}

	private CompletableFuture<Reply> write(String what, Command.Builder command) {
		return this.client.write(what, command.setReservedKeys(true).build(), this.timeout);
	}

	CompletableFuture<Listing> list(String prefix, Query.Consistency consistency) {
		return list(prefix, Query.newBuilder().setConsistency(consistency), this.client::query, this.timeout);
	}

	/**
	 * Lists the tickets as of the given revision or any later revision. This is cheaper
	 * than a linearizable read because the Raft leader does not need to contact its
	 * followers.
	 */
	CompletableFuture<Listing> listFrom(String prefix, long revision) {
		return list(prefix, Query.newBuilder().setConsistency(Query.Consistency.LOCAL).setMinRevision(revision),
				this.client::queryLeader, this.timeout);
	}

	/**
	 * Lists the tickets like {@link #listFrom}, but lets the server wait briefly for the
	 * deletion of the given ticket. The result may still contain that ticket.
	 */
	CompletableFuture<Listing> listAfterDeletion(String prefix, long revision, String ticket) {
		CompletableFuture<Listing> listing = list(prefix,
				Query.newBuilder()
					.setConsistency(Query.Consistency.LOCAL)
					.setMinRevision(revision)
					.setAwaitDeletion(ticket),
				this.client::queryLeader, DELETION_TIMEOUT);
		this.deletionQueries.incrementAndGet();
		return listing.whenComplete((found, failure) -> this.deletionQueries.decrementAndGet());
	}

	boolean canListAfterDeletion() {
		return this.deletionQueries.get() < MAX_DELETION_QUERIES;
	}

	private CompletableFuture<Listing> list(String prefix, Query.Builder how, PrefixReader.QuerySender queries,
			Duration limit) {
		return new PrefixReader(this.client, queries, (page) -> null)
			.read("list '" + prefix + "'", how.setList(ListQuery.newBuilder().setPrefix(prefix)).build(), limit)
			.thenApply((reply) -> new Listing(reply.getList()
				.getEntriesList()
				.stream()
				.sorted(Comparator.comparingLong(Entry::getCreateRevision))
				.toList(), FeedCursor.after(reply.getRevision()).in(reply.getHistory())));
	}

	/**
	 * The result of listing tickets: the tickets, oldest first, and the change feed
	 * position from which later deletions can be read.
	 */
	record Listing(List<Entry> tickets, FeedCursor cursor) {
	}

}
