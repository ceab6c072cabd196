package io.submarine.cluster.internal.workbench;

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
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.member.Draining;
import io.submarine.cluster.internal.member.FeedClusterMembers;
import io.submarine.cluster.internal.member.MemberRecord;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.member.MemberReport;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.workbench.InterpreterMeta;
import io.submarine.cluster.workbench.InterpreterStart;
import io.submarine.cluster.workbench.InterpreterStarter;
import io.submarine.cluster.workbench.PlacementStrategy;
import io.submarine.cluster.workbench.ProcessLauncher;
import io.submarine.cluster.workbench.ServerLoad;
import io.submarine.cluster.workbench.ServerMeta;
import org.slf4j.Logger;
import tools.jackson.databind.node.ObjectNode;

/**
 * An {@link InterpreterStarter} that holds the interpreter group's lock for the duration
 * of each start attempt. The selected server is recorded as the purpose of the lock's
 * ticket (its entry in the lock queue), so any instance can list the attempts in progress
 * by reading the tickets. This class is thread-safe.
 */
public final class LockingInterpreterStarter implements InterpreterStarter {

	private static final Logger logger = Loggers.get(InterpreterStarter.class);

	private static final String LOCKS = "interpreter/";

	private static final String PURPOSE = "start on ";

	/**
	 * How long to wait for the lock when trying the next server after a failed attempt. A
	 * competing caller that found the lock held by the previous attempt may not have
	 * removed its ticket from the lock queue yet, which would make an acquisition without
	 * waiting fail.
	 */
	private static final Duration RETRY_WAIT = Duration.ofSeconds(1);

	private final FeedClusterMembers directory;

	private final TicketLocks locks;

	private final ClusterMetadataOperations metadata;

	private final PlacementStrategy strategy;

	public LockingInterpreterStarter(FeedClusterMembers directory, TicketLocks locks,
			ClusterMetadataOperations metadata, PlacementStrategy strategy) {
		this.directory = directory;
		this.locks = locks;
		this.metadata = metadata;
		this.strategy = strategy;
	}

	@Override
	public String cluster() {
		return this.directory.cluster();
	}

	@Override
	public List<InterpreterStart> starts() {
		return this.locks.tickets(LOCKS, false)
			.values()
			.stream()
			.map((queue) -> queue.get(0))
			.filter((holder) -> holder.purpose().startsWith(PURPOSE))
			.map((holder) -> new InterpreterStart(holder.name().substring(LOCKS.length()),
					holder.purpose().substring(PURPOSE.length()), holder.key(), holder.token()))
			.toList();
	}

	@Override
	public List<ServerLoad> loads() {
		Map<String, Integer> starting = new HashMap<>();
		starts().stream()
			.filter((start) -> !hasRegistered(start))
			.forEach((start) -> starting.merge(start.server(), 1, Integer::sum));
		List<ServerLoad> loads = new ArrayList<>();
		Map<String, MemberReport> reports = this.directory.reports();
		for (ClusterMember server : this.directory.list()) {
			Optional<ServerMeta> meta = ServerMeta.find(this.directory, server.id());
			if (server.state() == ClusterMember.State.UP && meta.isPresent()) {
				loads.add(new ServerLoad(server, meta.get().intpProcessList().size(),
						starting.getOrDefault(server.id(), 0), reports.get(server.id())));
			}
		}
		return loads;
	}

	@Override
	public Optional<ClusterMember> start(String groupId, Duration timeout, ProcessLauncher launcher) {
		return registered(groupId).or(() -> tryServers(groupId, timeout, launcher));
	}

	private Optional<ClusterMember> tryServers(String groupId, Duration timeout, ProcessLauncher launcher) {
		List<Exception> failures = new ArrayList<>();
		for (ServerLoad choice : this.strategy.rank(loads())) {
			String server = choice.server().id();
			try (ClusterLock lock = this.locks.tryAcquire(LOCKS + groupId,
					failures.isEmpty() ? Duration.ZERO : RETRY_WAIT, PURPOSE + server)) {
				Optional<ClusterMember> running = registered(groupId);
				if (lock == null || running.isPresent()) {
					return running;
				}
				try {
					return Optional
						.of(launch(new InterpreterStart(groupId, server, lock.key(), lock.token()), timeout, launcher));
				}
				catch (Exception ex) {
					logger.warn("Could not start interpreter group '{}' on server {}", groupId, server, ex);
					failures.add(ex);
					if (ex instanceof InterruptedException || Thread.currentThread().isInterrupted()) {
						Thread.currentThread().interrupt();
						throw failed(groupId, failures);
					}
				}
			}
		}
		// The process from the last attempt may have registered just before that
		// attempt's lock was released, so check once more before failing.
		return Optional.of(registered(groupId).orElseThrow(() -> failed(groupId, failures)));
	}

	/**
	 * Returns the group's member record if the group has a registered process. This uses
	 * a linearizable read, because the local directory may lag behind and miss a process
	 * that has just registered.
	 */
	private Optional<ClusterMember> registered(String groupId) {
		String key = MemberKeys.CLIENTS + groupId;
		return this.metadata.getEntry(key, byte[].class).map((entry) -> {
			ObjectNode fields = MemberRecord.parse(key, ByteString.copyFrom(entry.value()));
			return MemberRecord.member(cluster(), key, fields, Draining.stateOf(fields), entry.leaseId(),
					Instant.EPOCH);
		});
	}

	private ClusterMember launch(InterpreterStart start, Duration timeout, ProcessLauncher launcher) throws Exception {
		launcher.launch(start);
		return this.directory.await(start.groupId(), (member) -> hasRegistered(start), timeout)
			.orElseThrow(() -> new TimeoutException(
					"The interpreter process was launched, but did not register with the cluster within " + timeout));
	}

	private boolean hasRegistered(InterpreterStart start) {
		return InterpreterMeta.find(this.directory, start.groupId())
			.filter((meta) -> start.id().equals(meta.intpStartId()))
			.isPresent();
	}

	private static NotAppliedException failed(String groupId, List<Exception> failures) {
		if (failures.isEmpty()) {
			return new NotAppliedException(Reason.SERVER_UNAVAILABLE,
					"Cannot start interpreter group '%s' because no server is available to run it".formatted(groupId),
					null);
		}
		Exception last = failures.getLast();
		NotAppliedException failure = new NotAppliedException(Reason.SERVER_UNAVAILABLE,
				"Starting interpreter group '%s' failed on %s servers. Cause of the last failure: %s".formatted(groupId,
						failures.size(), last),
				last);
		failures.subList(0, failures.size() - 1).forEach(failure::addSuppressed);
		return failure;
	}

}
