package io.submarine.cluster.internal.server.raft;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Transfers Raft leadership to another server. A transfer is started on request.
 * Transfers are also attempted automatically for as long as this server should not be the
 * leader, because it is low on disk space or was asked to avoid leadership.
 */
public final class LeadershipTransfer {

	private static final Logger logger = Loggers.get(LeadershipTransfer.class);

	private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

	private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

	/**
	 * Limits the exponential backoff between automatic transfers. If every server tries
	 * to give up leadership, the leader eventually changes only about once a minute.
	 */
	private static final int MAX_DOUBLINGS = 5;

	private final ServerAddress self;

	private final RaftNode node;

	private final ServerReports reports;

	private final Loop loop;

	private final Duration timeout;

	/**
	 * The result of the most recent transfer, which may still be in progress.
	 */
	private volatile CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

	private volatile boolean avoided;

	private int attempts;

	private long attemptNanos;

	/**
	 * Creates an instance that transfers leadership away from the given node.
	 * @param timeout the timeout for the automatic transfers that {@link #check} starts
	 */
	public LeadershipTransfer(ServerAddress self, RaftNode node, ServerReports reports, Loop loop, Duration timeout) {
		this.self = self;
		this.node = node;
		this.reports = reports;
		this.loop = loop;
		this.timeout = timeout;
	}

	/**
	 * Starts a leadership transfer and retries it until it succeeds or times out.
	 * @param target the server that should become the leader, or {@code null} for the
	 * server with the most up-to-date log
	 * @param limit how long to keep trying
	 * @return a future that completes when another server is the leader, or fails with an
	 * {@link IllegalStateException} if no other server takes over in time
	 */
	public CompletableFuture<Void> begin(@Nullable ServerAddress target, Duration limit) {
		CompletableFuture<Void> done = new CompletableFuture<>();
		this.last = done;
		attempt(target, done, this.loop.clock().nanoTime() + TimeUnit.NANOSECONDS.convert(limit),
				"no other server has become the leader");
		return done;
	}

	private void attempt(@Nullable ServerAddress target, CompletableFuture<Void> done, long deadline,
			String lastReason) {
		if (done.isDone()) {
			return;
		}
		if (this.loop.clock().nanoTime() - deadline >= 0) {
			done.completeExceptionally(new IllegalStateException("the leadership transfer timed out: " + lastReason));
			return;
		}
		Status status = this.node.transferLeadership(target);
		if (status.getRaftError() == RaftError.EPERM) {
			// This server is no longer the leader, so the transfer is complete.
			done.complete(null);
			return;
		}
		// All other errors are transient, so retry. They occur when a new leader's first
		// log entry is not committed yet, a transfer is already in progress, or no
		// follower has responded yet.
		String reason = status.isOk() ? lastReason : String.valueOf(status.getErrorMsg());
		if (this.loop.schedule(() -> attempt(target, done, deadline, reason), RETRY_NANOS).isDropped()) {
			done.completeExceptionally(
					new IllegalStateException("this server shut down before the leadership transfer completed"));
		}
	}

	/**
	 * Completes the current transfer. Called when another server has become the leader.
	 */
	public void succeeded() {
		this.last.complete(null);
	}

	public void avoidLeadership(boolean avoid) {
		this.avoided = avoid;
		this.node.peer().avoidElections(avoid);
	}

	public boolean avoidsLeadership() {
		return this.avoided;
	}

	/**
	 * Starts a leadership transfer if this server is the leader but should not be. Called
	 * periodically, always by the same thread, because no other server may be able to
	 * take over at the first attempt.
	 */
	public void check(long nowNanos, boolean leading) {
		String reason = (this.reports.disk().problem() != null) ? "is low on disk space"
				: this.avoided ? "was asked to avoid leadership" : null;
		this.node.peer().avoidElections(reason != null);
		if (reason == null) {
			this.attempts = 0;
			return;
		}
		if (!leading || !isDue(nowNanos)) {
			return;
		}
		List<ServerAddress> alive = this.node.alive();
		List<ServerAddress> others = alive.stream()
			.filter((peer) -> !peer.equals(this.self) && this.reports.hasDiskSpace(peer))
			.toList();
		if (others.isEmpty()) {
			return;
		}
		this.attemptNanos = nowNanos;
		begin(target(others, others.size() >= alive.size() - 1), this.timeout).exceptionally((ex) -> {
			logger.warn("This server remains the Raft leader although it {}. The leadership transfer will be "
					+ "retried. Cause: {}", reason, ex.getMessage());
			return null;
		});
	}

	private boolean isDue(long nowNanos) {
		return this.attempts == 0
				|| nowNanos - this.attemptNanos >= MIN_PAUSE_NANOS << Math.min(this.attempts - 1, MAX_DOUBLINGS);
	}

	/**
	 * Selects the target of the next automatic transfer. If all other reachable servers
	 * are eligible, the first attempt returns {@code null}, which selects the server with
	 * the most up-to-date log. That server may hand leadership back because it should not
	 * be the leader either, so later attempts try each eligible server in turn.
	 */
	private @Nullable ServerAddress target(List<ServerAddress> others, boolean any) {
		int attempt = this.attempts++;
		return (attempt == 0 && any) ? null : others.get(attempt % others.size());
	}

}
