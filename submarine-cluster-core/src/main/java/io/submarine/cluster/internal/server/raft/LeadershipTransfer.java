package io.submarine.cluster.internal.server.raft;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.server.voters.ServerReports;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to another server: on demand, and for as long as this server
 * should not lead, because it is short of disk space or was asked to avoid leadership.
 */
public final class LeadershipTransfer {

	private static final Logger logger = LoggerFactory.getLogger(LeadershipTransfer.class);

	private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

	private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

	/** If no server should lead, leadership changes only once a minute. */
	private static final int MAX_DOUBLINGS = 5;

	private final ServerAddress self;

	private final RaftNode node;

	private final ServerReports reports;

	private final Loop loop;

	private final Duration timeout;

	/** The last transfer, completed or not. */
	private volatile CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

	private volatile boolean avoided;

	private int attempts;

	private long attemptNanos;

	/**
	 * Transfers the leadership of the given node.
	 * @param timeout how long a transfer may take that this class begins itself
	 */
	public LeadershipTransfer(ServerAddress self, RaftNode node, ServerReports reports, Loop loop, Duration timeout) {
		this.self = self;
		this.node = node;
		this.reports = reports;
		this.loop = loop;
		this.timeout = timeout;
	}

	/**
	 * Begins a transfer.
	 * @param target the next leader; {@code null} for the server that has most of the log
	 * @param limit how long to try
	 * @return completes when another server leads, exceptionally with an
	 * {@link IllegalStateException} if none does in time
	 */
	public CompletableFuture<Void> begin(@Nullable ServerAddress target, Duration limit) {
		CompletableFuture<Void> done = new CompletableFuture<>();
		this.last = done;
		attempt(target, done, this.loop.clock().nanoTime() + limit.toNanos(), "no other server has taken over");
		return done;
	}

	private void attempt(@Nullable ServerAddress target, CompletableFuture<Void> done, long deadline,
			String lastReason) {
		if (done.isDone()) {
			return;
		}
		if (this.loop.clock().nanoTime() - deadline >= 0) {
			done.completeExceptionally(
					new IllegalStateException("leadership was not transferred in time: " + lastReason));
			return;
		}
		Status status = this.node.transferLeadership(target);
		if (status.getRaftError() == RaftError.EPERM) {
			// This server does not lead any more.
			done.complete(null);
			return;
		}
		// Other errors pass: the first entry of a new leader is not committed yet, a
		// transfer is in flight, or no follower has answered yet.
		String reason = status.isOk() ? lastReason : String.valueOf(status.getErrorMsg());
		if (this.loop.schedule(() -> attempt(target, done, deadline, reason), RETRY_NANOS) == Loop.Task.DROPPED) {
			done.completeExceptionally(new IllegalStateException("the server has stopped"));
		}
	}

	/** Another server leads. */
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
	 * Transfers leadership if this server leads and should not. Called periodically by
	 * one thread, because at first no other server may be able to lead.
	 */
	public void check(long nowNanos, boolean leading) {
		String reason = (this.reports.disk().problem() != null) ? "is short of disk space"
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
			logger.warn("This server remains the leader although it {}: {}", reason, ex.getMessage());
			return null;
		});
	}

	private boolean isDue(long nowNanos) {
		return this.attempts == 0
				|| nowNanos - this.attemptNanos >= MIN_PAUSE_NANOS << Math.min(this.attempts - 1, MAX_DOUBLINGS);
	}

	/**
	 * First the server that has most of the log, if any other may lead. If that returns
	 * leadership, it should not lead either, and the others are asked in turn.
	 */
	private @Nullable ServerAddress target(List<ServerAddress> others, boolean any) {
		int attempt = this.attempts++;
		return (attempt == 0 && any) ? null : others.get(attempt % others.size());
	}

}
