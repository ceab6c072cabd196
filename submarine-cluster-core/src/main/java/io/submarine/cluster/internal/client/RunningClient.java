package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.internal.client.retry.RetryQueue;
import io.submarine.cluster.internal.concurrent.BackOff;
import io.submarine.cluster.internal.concurrent.Pool;
import io.submarine.cluster.internal.concurrent.Scheduler;
import io.submarine.cluster.internal.lease.HeldLeases;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.LeaseRevoke;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.SessionClose;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of a client from one start to the next stop. */
final class RunningClient implements Router.Listener {

	private static final Logger logger = LoggerFactory.getLogger(RunningClient.class);

	/** How long the stop waits for the leader to revoke leases and close the session. */
	private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);

	private static final Duration THREAD_LIMIT = Duration.ofSeconds(1);

	/**
	 * After this time without a leader, and if no server knows one, there is no quorum.
	 */
	private static final long MAX_SEARCH = Duration.ofSeconds(1).toNanos();

	private final ClientThread thread;

	private final Pool commitThread;

	private final WriteQueue queue;

	private final int maxPending;

	private final ClusterViews views;

	/** Whether there is a leader, and since when. Confined to the client's thread. */
	private boolean led;

	private long since;

	private volatile boolean quorumLost;

	final ServerRoutes routes;

	final Router router;

	final KeepAlives keepAlives;

	final HeldLeases leases = new HeldLeases();

	final WriteDispatcher writes;

	final Reads reads;

	final Streams streams;

	final RetryQueue retryQueue;

	RunningClient(ClientSettings settings, Connector connector, @Nullable LocalServer local, Scheduler scheduler,
			ClusterViews views, DataSetChoice dataSets) {
		RandomGenerator random = scheduler.newRandom();
		Supplier<BackOff> backOff = () -> new BackOff(settings.maxBackOff(), random);
		this.views = views;
		this.thread = new ClientThread(scheduler.newLoop("cluster-client-" + settings.cluster()));
		this.since = this.thread.nanoTime();
		this.commitThread = scheduler.newPool("cluster-commit-" + settings.cluster(), 1);
		this.routes = new ServerRoutes(connector, local, settings.servers(), random.nextInt(settings.servers().size()),
				dataSets::chosen, scheduler.clock());
		this.maxPending = settings.maxPending();
		this.queue = new WriteQueue(this.maxPending);
		this.router = new Router(settings, this.thread, this.routes,
				new InstanceSearch((local != null) ? null : settings.name(), this.thread, this.routes, connector,
						random),
				dataSets, backOff.get(), this);
		this.keepAlives = new KeepAlives(this.thread, this.router, backOff.get());
		this.writes = new WriteDispatcher(this.queue, this.thread, this.router, backOff.get(),
				new SessionKeeper(settings, this.thread, this.router, this.keepAlives), views);
		this.reads = new Reads(settings.readsWithoutQuorum(), this.thread, this.router, backOff.get(), views);
		this.streams = new Streams(this.thread, this.router, settings.operationTimeout());
		this.retryQueue = new RetryQueue(settings.retryQueue(), this.writes::submit, this.thread.loop,
				this.commitThread);
	}

	void start() {
		this.router.start();
		this.retryQueue.start();
	}

	@Override
	public void leaderFound(ServerRoute leader) {
		statusChanged();
		this.writes.leaderFound(leader);
		this.reads.retry();
		this.retryQueue.leaderFound();
	}

	@Override
	public void serverFound() {
		this.keepAlives.send();
		this.reads.retry();
		this.streams.serverFound();
	}

	/** The session and the member learn it from their next call, and feeds from a gap. */
	@Override
	public void dataReplaced() {
		this.views.forgetRevision();
		this.leases.dataReplaced();
	}

	@Override
	public boolean needsLeader() {
		return this.queue.isWaiting();
	}

	/**
	 * Notifies listeners of the view, then fails the calls that wait in vain. So a caller
	 * whose write fails finds the loss of the quorum in every view.
	 */
	@Override
	public void statusChanged() {
		ClusterView now = this.views.update(this.router);
		if (this.led != (this.router.leader() != null)) {
			this.led = !this.led;
			this.since = this.thread.nanoTime();
		}
		String rejection = this.router.rejection();
		LongPredicate isKnownSince = this.router.leaderlessSince();
		boolean degraded = now.status() == ClusterStatus.READ_ONLY || now.status() == ClusterStatus.UNAVAILABLE;
		boolean lost = rejection != null || (degraded && !this.led && this.thread.nanoTime() - this.since > MAX_SEARCH
				&& isKnownSince.test(this.since));
		String loss = lost ? Objects.requireNonNullElse(now.detail(), "the quorum is lost") : null;
		boolean before = this.quorumLost;
		this.quorumLost = lost;
		this.reads.quorumChanged(loss, isKnownSince);
		if (loss != null) {
			this.retryQueue.quorumLost(loss, isKnownSince);
			this.writes.quorumLost(loss, isKnownSince);
			if (!before) {
				this.router.refresh();
			}
		}
		if (rejection != null) {
			this.reads.rejected(rejection, isKnownSince);
			this.streams.rejected(rejection, isKnownSince);
		}
	}

	/**
	 * Follows each new call. If the quorum was lost, it may be there again: the call
	 * fails only after the servers were asked once more.
	 */
	<T> T called(T call) {
		if (this.quorumLost) {
			this.router.refresh();
		}
		return call;
	}

	/**
	 * Ends everything. Takes a few seconds at most, whatever the servers do, after the
	 * drain timeout of the retry queue.
	 */
	void stop() {
		this.retryQueue.drain();
		revokeLeasesAndCloseSession();
		this.writes.close();
		this.streams.stop();
		this.thread.stopCalls();
		this.thread.close(THREAD_LIMIT);
		this.routes.closeAll();
		this.thread.stopCalls();
		this.retryQueue.close();
		this.commitThread.stop(THREAD_LIMIT);
		this.retryQueue.closeJournal();
	}

	/** What cannot be ended now ends by itself, when its time to live is over. */
	private void revokeLeasesAndCloseSession() {
		List<Long> held = this.leases.stop();
		if ((held.isEmpty() && !this.queue.hasSession()) || this.router.leader() == null) {
			return;
		}
		long deadline = this.thread.nanoTime() + CLOSE_LIMIT.toNanos();
		try {
			for (int from = 0; from < held.size(); from += this.maxPending) {
				CompletableFuture<?>[] revoked = held.subList(from, Math.min(held.size(), from + this.maxPending))
					.stream()
					.map((lease) -> submit("revoke lease " + lease,
							Command.newBuilder().setLeaseRevoke(LeaseRevoke.newBuilder().setLeaseId(lease))))
					.toArray(CompletableFuture[]::new);
				CompletableFuture.allOf(revoked).get(deadline - this.thread.nanoTime(), TimeUnit.NANOSECONDS);
			}
			submit("close session", Command.newBuilder().setSessionClose(SessionClose.getDefaultInstance()))
				.get(deadline - this.thread.nanoTime(), TimeUnit.NANOSECONDS);
		}
		catch (ExecutionException | TimeoutException ex) {
			logger.debug("The session or a lease was not ended, and ends with its time to live", ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private CompletableFuture<Reply> submit(String what, Command.Builder command) {
		return this.writes.submit(what, command.build(), CLOSE_LIMIT);
	}

}
