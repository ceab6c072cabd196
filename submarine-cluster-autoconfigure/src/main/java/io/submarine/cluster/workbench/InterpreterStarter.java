package io.submarine.cluster.workbench;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.discovery.ClusterDirectory;
import io.submarine.cluster.discovery.MemberReport;
import io.submarine.cluster.internal.discovery.FeedClusterDirectory;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.registration.MemberRecord;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts interpreter groups: chooses a server, takes the lock
 * {@code interpreter/<group>}, starts the process and waits until it has registered. If
 * that fails, it tries the next best server under a new lock. A process can register only
 * under its own lock, so a group gets one process, however many servers start it.
 * Thread-safe.
 */
public final class InterpreterStarter {

	private static final Logger logger = LoggerFactory.getLogger(InterpreterStarter.class);

	private static final String LOCKS = "interpreter/";

	private static final String PURPOSE = "start on ";

	/** A rival that saw the previous attempt may still be leaving the queue. */
	private static final Duration RETRY_WAIT = Duration.ofSeconds(1);

	private final ClusterDirectory directory;

	private final ClusterLocks locks;

	private final ClusterMetadataOperations metadata;

	private final PlacementStrategy strategy;

	/**
	 * Creates a starter from the parts of one {@link io.submarine.cluster.Cluster}.
	 * @param directory its members
	 * @param locks its locks
	 * @param metadata its data
	 * @param strategy chooses the server
	 */
	public InterpreterStarter(ClusterDirectory directory, ClusterLocks locks, ClusterMetadataOperations metadata,
			PlacementStrategy strategy) {
		this.directory = directory;
		this.locks = locks;
		this.metadata = metadata;
		this.strategy = strategy;
	}

	/**
	 * The cluster of this starter.
	 * @return the name of the cluster
	 */
	public String cluster() {
		return FeedClusterDirectory.of(this.directory).cluster();
	}

	/**
	 * Reads the attempts in progress in the whole cluster. A server that is asked to
	 * start a process can check them first.
	 * @return the attempts in the order of their groups
	 * @throws io.submarine.cluster.ReadFailedException if the cluster does not answer
	 */
	public List<InterpreterStart> starts() {
		return TicketLocks.of(this.locks)
			.tickets(LOCKS, false)
			.values()
			.stream()
			.map((queue) -> queue.get(0))
			.filter((holder) -> holder.purpose().startsWith(PURPOSE))
			.map((holder) -> new InterpreterStart(holder.name().substring(LOCKS.length()),
					holder.purpose().substring(PURPOSE.length()), holder.key(), holder.token()))
			.toList();
	}

	/**
	 * Returns the load of all servers whose heartbeats arrive.
	 * @return the servers in the order of their ids
	 * @throws io.submarine.cluster.ReadFailedException if the cluster does not answer
	 */
	public List<ServerLoad> loads() {
		Map<String, Integer> starting = new HashMap<>();
		starts().stream()
			.filter((start) -> !hasRegistered(start))
			.forEach((start) -> starting.merge(start.server(), 1, Integer::sum));
		List<ServerLoad> loads = new ArrayList<>();
		Map<String, MemberReport> reports = this.directory.reports();
		for (ClusterMember server : this.directory.all()) {
			Optional<ServerMeta> meta = ServerMeta.find(this.directory, server.id());
			if (server.state() == ClusterMember.State.UP && meta.isPresent()) {
				loads.add(new ServerLoad(server, meta.get().intpProcessList().size(),
						starting.getOrDefault(server.id(), 0), reports.get(server.id())));
			}
		}
		return loads;
	}

	/**
	 * Starts a group unless it has a process. Blocks until the process has registered.
	 * @param groupId the group
	 * @param timeout the maximum time from the launch of a process to its registration;
	 * then the next server is tried
	 * @param launcher starts a process on a server
	 * @return the process of the group, new or not; empty if another caller is starting
	 * it
	 * @throws NotAppliedException if there is no server, the start failed on every
	 * server, or the lock could not be asked for. The group is free for another start
	 * @throws io.submarine.cluster.ReadFailedException if the cluster does not answer
	 */
	public Optional<ClusterMember> start(String groupId, Duration timeout, ProcessLauncher launcher) {
		return registered(groupId).or(() -> tryServers(groupId, timeout, launcher));
	}

	private Optional<ClusterMember> tryServers(String groupId, Duration timeout, ProcessLauncher launcher) {
		List<Exception> failures = new ArrayList<>();
		for (ServerLoad choice : this.strategy.rank(loads())) {
			String server = choice.server().id();
			try (ClusterLock lock = TicketLocks.of(this.locks)
				.tryAcquire(LOCKS + groupId, failures.isEmpty() ? Duration.ZERO : RETRY_WAIT, PURPOSE + server)) {
				Optional<ClusterMember> running = registered(groupId);
				if (lock == null || running.isPresent()) {
					return running;
				}
				try {
					return Optional
						.of(launch(new InterpreterStart(groupId, server, lock.key(), lock.token()), timeout, launcher));
				}
				catch (Exception ex) {
					logger.warn("Group '{}' could not be started on server {}", groupId, server, ex);
					failures.add(ex);
					if (ex instanceof InterruptedException || Thread.currentThread().isInterrupted()) {
						Thread.currentThread().interrupt();
						throw failed(groupId, failures);
					}
				}
			}
		}
		// The last process may have registered just before its lock ended.
		return Optional.of(registered(groupId).orElseThrow(() -> failed(groupId, failures)));
	}

	/** Reads linearizably, because the directory may lag behind. */
	private Optional<ClusterMember> registered(String groupId) {
		String key = MemberKeys.CLIENTS + groupId;
		return this.metadata.getEntry(key, byte[].class)
			.map((entry) -> MemberRecord.member(cluster(), key,
					MemberRecord.parse(key, ByteString.copyFrom(entry.value())), ClusterMember.State.UP,
					entry.leaseId(), Instant.EPOCH));
	}

	private ClusterMember launch(InterpreterStart start, Duration timeout, ProcessLauncher launcher) throws Exception {
		launcher.launch(start);
		return FeedClusterDirectory.of(this.directory)
			.await(start.groupId(), (member) -> hasRegistered(start), timeout)
			.orElseThrow(() -> new TimeoutException("it was launched, but did not register within " + timeout));
	}

	private boolean hasRegistered(InterpreterStart start) {
		return InterpreterMeta.find(this.directory, start.groupId())
			.filter((meta) -> start.id().equals(meta.intpStartId()))
			.isPresent();
	}

	private static NotAppliedException failed(String groupId, List<Exception> failures) {
		if (failures.isEmpty()) {
			return new NotAppliedException(Reason.SERVER_UNAVAILABLE,
					"start of group '%s' not applied: no server is available".formatted(groupId), null);
		}
		Exception last = failures.get(failures.size() - 1);
		NotAppliedException failure = new NotAppliedException(Reason.SERVER_UNAVAILABLE,
				"start of group '%s' failed on %s servers, most recently because: %s".formatted(groupId,
						failures.size(), last),
				last);
		failures.subList(0, failures.size() - 1).forEach(failure::addSuppressed);
		return failure;
	}

}
