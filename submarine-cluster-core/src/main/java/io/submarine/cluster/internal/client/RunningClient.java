package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.lease.HeldLeases;
import io.submarine.cluster.internal.client.lease.LeaseCommands;
import io.submarine.cluster.internal.client.retry.RetryQueue;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.SessionClose;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TopicBatch;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Pool;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import com.google.common.collect.Lists;

/**
 * Creates and holds the components of a running cluster client. A new object is created
 * each time the client starts, and is discarded when the client stops.
 */
final class RunningClient implements Router.Listener, TopicTransport {

	private static final Logger logger = Loggers.get(RunningClient.class);

	/**
	 * How long shutdown waits for the leader to revoke the client's leases and close its
	 * session.
	 */
	private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);

	private static final Duration THREAD_LIMIT = Duration.ofSeconds(1);

	/**
	 * The quorum is considered lost if the client has had no leader for this long and no
	 * server knows a leader either.
	 */
	private static final long MAX_SEARCH = Duration.ofSeconds(1).toNanos();

	private final ClientThread thread;

	private final Pool commitThread;

	private final WriteQueue queue;

	private final int maxPending;

	private final ClusterViews views;

	private final List<TopicTransport.Observer> topics;

	/**
	 * Whether a leader is known. The {@code since} field holds the time at which this
	 * last changed. Both fields are accessed only on the client thread.
	 */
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
			ClusterViews views, DataSetChoice dataSets, List<TopicTransport.Observer> topics) {
		this.topics = topics;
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
		this.router = new Router(settings, this.thread, this.routes, dataSets, backOff.get(), this);
		this.keepAlives = new KeepAlives(this.thread, this.router, backOff.get());
		this.writes = new WriteDispatcher(this.queue, this.thread, this.router, backOff.get(),
				new SessionKeeper(settings, this.thread, this.router, this.keepAlives), views);
		this.reads = new Reads(settings.readsWithoutQuorum(), this.thread, this.router,
				new FollowerTerms(this.thread, this.router, this.routes), backOff.get(), views);
		this.streams = new Streams(this.thread, this.router, settings.operationTimeout(),
				(local != null) ? local::changesWanted : () -> {
				});
		this.retryQueue = new RetryQueue(settings.retryQueue(),
				new CommandSubmitter(this.queue, this.writes, this.reads), this.thread.loop, this.commitThread);
	}

	void start() {
		this.router.start();
		this.topics.forEach((observer) -> observer.started(this));
	}

	@Override
	public Loop loop() {
		return this.thread.loop;
	}

	@Override
	public Set<TopicTransport.Server> servers(List<String> reported) {
		Set<TopicTransport.Server> servers = new LinkedHashSet<>();
		ServerRoute local = this.routes.local();
		// Even a server of another cluster would accept a request without a data set ID.
		if (this.router.dataSet() != 0) {
			this.routes.add(reported.stream().map(ServerAddress::parse).toList());
			this.routes.servers().forEach((server) -> servers.add(this.routes.to(server)));
		}
		else if (local != null) {
			servers.add(local);
		}
		return servers;
	}

	@Override
	public StreamCall listen(long publisher, StreamReceiver<TopicBatch> receiver) {
		return this.streams.listen(publisher, receiver);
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

	/**
	 * Resets the known revision and marks the held leases as lost. The session and the
	 * member registration detect the new history on their next call, and change feeds
	 * detect it through a gap.
	 */
	@Override
	public void dataReplaced() {
		this.views.forgetRevision();
		this.leases.dataReplaced();
		this.topics.forEach(TopicTransport.Observer::dataReplaced);
	}

	@Override
	public boolean needsLeader() {
		return this.queue.isWaiting();
	}

	/**
	 * Updates the cluster view, and then fails the waiting calls that cannot succeed
	 * because the quorum is lost or all servers reject this client. The view is updated
	 * first so that a caller whose write fails always sees the quorum loss in the view.
	 */
	@Override
	public void statusChanged() {
		ClusterView now = this.views.update(this.router);
		this.topics.forEach(TopicTransport.Observer::serversChanged);
		if (this.led != (this.router.leader() != null)) {
			this.led = !this.led;
			this.since = this.thread.nanoTime();
		}
		String rejection = this.router.rejection();
		LongPredicate isKnownSince = this.router.leaderlessSince();
		boolean degraded = now.status() == ClusterStatus.READ_ONLY || now.status() == ClusterStatus.UNAVAILABLE;
		boolean lost = rejection != null || (degraded && !this.led && this.thread.nanoTime() - this.since > MAX_SEARCH
				&& isKnownSince.test(this.since));
		String loss = lost ? Objects.requireNonNullElse(now.detail(), "the cluster has lost its quorum") : null;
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
	 * Must be invoked after each new call is submitted; returns its argument. If the
	 * quorum is believed to be lost, all servers are queried again, so that the call does
	 * not fail on outdated information when the quorum has been restored.
	 */
	<T> T called(T call) {
		if (this.quorumLost) {
			this.router.refresh();
		}
		return call;
	}

	/**
	 * Drains the retry queue and shuts down all components. After the drain timeout of
	 * the retry queue, this takes at most a few seconds, even if the servers do not
	 * respond.
	 */
	void stop() {
		this.retryQueue.drain();
		this.topics.forEach(TopicTransport.Observer::stopping);
		revokeLeasesAndCloseSession();
		this.queue.close();
		this.streams.stop();
		this.thread.stopCalls();
		this.thread.close(THREAD_LIMIT);
		this.routes.closeAll();
		this.thread.stopCalls();
		this.retryQueue.close();
		this.commitThread.stop(THREAD_LIMIT);
	}

	/**
	 * Revokes the held leases and closes the session on a best-effort basis. Any lease or
	 * session that cannot be ended now expires when its time to live elapses.
	 */
	private void revokeLeasesAndCloseSession() {
		List<Long> held = this.leases.stop();
		if ((held.isEmpty() && !this.queue.hasSession()) || this.router.leader() == null) {
			return;
		}
		long deadline = this.thread.nanoTime() + CLOSE_LIMIT.toNanos();
		try {
			for (List<Long> batch : Lists.partition(held, this.maxPending)) {
				CompletableFuture<?>[] revoked = batch.stream()
					.map((lease) -> this.writes.submit("The request to revoke lease " + lease,
							LeaseCommands.revoke(lease), CLOSE_LIMIT))
					.toArray(CompletableFuture[]::new);
				CompletableFuture.allOf(revoked).get(deadline - this.thread.nanoTime(), TimeUnit.NANOSECONDS);
			}
			Command close = Command.newBuilder().setSessionClose(SessionClose.getDefaultInstance()).build();
			this.writes.submit("The request to close the session", close, CLOSE_LIMIT)
				.get(deadline - this.thread.nanoTime(), TimeUnit.NANOSECONDS);
		}
		catch (ExecutionException | TimeoutException ex) {
			logger.debug("Failed to close the session or to revoke a lease during shutdown. The session and any "
					+ "remaining leases will expire when their time to live elapses.", ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
