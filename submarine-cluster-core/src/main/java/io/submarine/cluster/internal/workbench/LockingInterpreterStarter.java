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
import io.submarine.cluster.discovery.MemberReport;
import io.submarine.cluster.internal.discovery.FeedClusterDirectory;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.registration.MemberRecord;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.workbench.InterpreterMeta;
import io.submarine.cluster.workbench.InterpreterStart;
import io.submarine.cluster.workbench.InterpreterStarter;
import io.submarine.cluster.workbench.PlacementStrategy;
import io.submarine.cluster.workbench.ProcessLauncher;
import io.submarine.cluster.workbench.ServerLoad;
import io.submarine.cluster.workbench.ServerMeta;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a group under a lock, whose ticket names the chosen server. Thread-safe. */
public final class LockingInterpreterStarter implements InterpreterStarter {

	private static final Logger logger = LoggerFactory.getLogger(InterpreterStarter.class);

	private static final String LOCKS = "interpreter/";

	private static final String PURPOSE = "start on ";

	/** A rival that saw the previous attempt may still be leaving the queue. */
	private static final Duration RETRY_WAIT = Duration.ofSeconds(1);

	private final FeedClusterDirectory directory;

	private final TicketLocks locks;

	private final ClusterMetadataOperations metadata;

	private final PlacementStrategy strategy;

	public LockingInterpreterStarter(FeedClusterDirectory directory, TicketLocks locks,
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
		for (ClusterMember server : this.directory.all()) {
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
		return this.directory.await(start.groupId(), (member) -> hasRegistered(start), timeout)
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
