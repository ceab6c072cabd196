package io.submarine.cluster.internal.actuator.endpoint;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.integration.localstate.Finding;
import io.submarine.cluster.internal.integration.localstate.LocalStateReport;
import io.submarine.cluster.internal.lock.Ticket;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.member.MemberLocation;
import io.submarine.cluster.internal.member.MemberRecord;
import io.submarine.cluster.internal.protocol.Incident;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.QuotaUsage;
import io.submarine.cluster.internal.stats.ReplicaView;
import io.submarine.cluster.internal.stats.RetryQueueView;
import io.submarine.cluster.internal.stats.ServerStats;
import io.submarine.cluster.internal.stats.VotersView;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.member.MemberReport;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * The response bodies of {@link ClusterEndpoint}, which are serialized as JSON.
 */
final class ClusterDescriptors {

	private ClusterDescriptors() {
	}

	/** Database mode has no voters, and therefore no quorum. */
	private static VotersView voters(ClusterParts parts) {
		MonitoredServer server = parts.server();
		return (server != null && parts.database() == null) ? server.voters() : VotersView.NONE;
	}

	record Clusters(Map<String, Status> clusters) implements OperationResponseBody {

	}

	record Status(String cluster, String displayName, @Nullable String application, String self, String role,
			String status, @Nullable String reason, @Nullable String waitingFor, @Nullable String serverFailure,
			@Nullable String leader, @Nullable Quorum quorum, long term, long revision, Duration staleness,
			boolean drained, @Nullable DatabaseView database,
			@Nullable Server server) implements OperationResponseBody {

		static Status of(ClusterParts parts) {
			ClusterView view = parts.cluster().view();
			MonitoredServer server = parts.server();
			VotersView voters = voters(parts);
			MonitoredServer local = parts.localServer();
			Supplier<DatabaseView> database = parts.database();
			Services services = parts.services();
			String application = (services != null) ? services.applicationName() : null;
			String displayName = (services != null) ? services.displayName() : view.cluster();
			return new Status(view.cluster(), displayName, application, view.self(), view.role().name(),
					view.status().name(), view.detail(), voters.waitingFor(), (local != null) ? local.failure() : null,
					Objects.toString(view.leader(), null), Quorum.of(view, voters), view.term(), view.revision(),
					view.staleness(), parts.cluster().isDrained(), (database != null) ? database.get() : null,
					(server != null) ? Server.of(server.stats(), database == null) : null);
		}

	}

	/**
	 * The number of voters, how many of them are reachable, and how many are needed for a
	 * majority. This information is not available on a client.
	 */
	record Quorum(int voters, int reachable, int needed) {

		static @Nullable Quorum of(ClusterView view, VotersView servers) {
			List<VotersView.Server> voting = servers.servers().stream().filter(VotersView.Server::voter).toList();
			if (voting.isEmpty()) {
				return null;
			}
			// A server that has lost its data is listed as a non-voter, but its previous
			// identity is still in the Raft configuration and counts toward the quorum
			// size.
			int voters = Math.max(voting.size(), view.servers().size());
			return new Quorum(voters, (int) voting.stream().filter(VotersView.Server::reachable).count(),
					voters / 2 + 1);
		}

	}

	record Server(long lastIndex, long committedIndex, long appliedIndex, int waitingChanges, int feedReaders,
			int entries, long storeBytes, long maxStoreBytes, long logBytes, @Nullable Long diskFreeBytes,
			@Nullable Instant lastSnapshot, @Nullable Integer connections) {

		static Server of(ServerStats stats, boolean raft) {
			return new Server(stats.lastIndex(), stats.committedIndex(), stats.appliedIndex(), stats.writes().waiting(),
					stats.feed().readers(), stats.store().entries(), stats.store().bytes(), stats.store().maxBytes(),
					stats.disk().logBytes(), raft ? stats.disk().freeBytes() : null, stats.disk().snapshotAt(),
					raft ? stats.port().connections() : null);
		}

	}

	record Servers(@Nullable String leader, @Nullable String waitingFor,
			List<Peer> servers) implements OperationResponseBody {

		static Servers of(ClusterParts parts) {
			ClusterView view = parts.cluster().view();
			VotersView voters = voters(parts);
			return new Servers(Objects.toString(view.leader(), null), voters.waitingFor(),
					voters.servers().isEmpty()
							? view.servers().stream().map((address) -> Peer.of(parts, view, address, null)).toList()
							: voters.servers()
								.stream()
								.map((server) -> Peer.of(parts, view, server.address(), server))
								.toList());
		}

	}

	/**
	 * Describes a server. Only a Raft server fills in {@code id}, {@code voter},
	 * {@code reachable} and {@code lag}. {@code draining} is omitted unless it is true.
	 */
	record Peer(String address, boolean self, boolean leader, @Nullable Integer id, @Nullable Boolean voter,
			@Nullable Boolean reachable, @Nullable Long lag, @Nullable String httpAddress, @Nullable String hostName,
			@Nullable Boolean draining) {

		static Peer of(ClusterParts parts, ClusterView view, ServerAddress address,
				VotersView.@Nullable Server server) {
			boolean self = address.toString().equals(view.self());
			boolean leader = address.equals(view.leader());
			Services services = parts.services();
			MemberLocation location = (services != null) ? services.members().locate(address.toString())
					: MemberLocation.UNKNOWN;
			Boolean draining = (services != null && services.members().isDraining(address.toString())) ? Boolean.TRUE
					: null;
			return (server != null)
					? new Peer(address.toString(), self, leader, server.id(), server.voter(), server.reachable(),
							server.lag(), location.httpAddress(), location.hostName(), draining)
					: new Peer(address.toString(), self, leader, null, null, null, null, location.httpAddress(),
							location.hostName(), draining);
		}

	}

	/**
	 * A page of members. {@code next} is the {@code after} parameter for the next page,
	 * or {@code null} on the last page. {@code current} is true while the cluster is
	 * available. Otherwise, the list may be stale.
	 */
	record Members(long revision, boolean current, Duration staleness, int total, int suspect, List<Member> members,
			@Nullable String next) implements OperationResponseBody {

		static Members of(ClusterParts parts, Selection selection) {
			ClusterMembers directory = parts.cluster().members();
			Map<String, MemberReport> reports = directory.reports();
			List<ClusterMember> all = directory.list()
				.stream()
				.filter((member) -> selection.matches(member.id(), member.host(), member.kind().name(),
						member.state().name(), Objects.toString(MemberLocation.httpAddressOf(member), "")))
				.toList();
			int suspect = (int) all.stream().filter((member) -> member.state() == ClusterMember.State.SUSPECT).count();
			Selection.Page<ClusterMember> page = selection.page(all, ClusterMember::id);
			ClusterView view = parts.cluster().view();
			Services services = parts.services();
			long revision = (services != null) ? services.members().revision() : view.revision();
			return new Members(revision, view.status() == ClusterStatus.AVAILABLE, view.staleness(), all.size(),
					suspect,
					page.items().stream().map((member) -> Member.of(member, reports.get(member.id()))).toList(),
					page.next());
		}

	}

	record Member(String id, String kind, String state, String host, int port, @Nullable String httpAddress,
			long incarnation, Instant startedAt, @Nullable Instant heartbeat, Map<String, String> attributes,
			Map<String, Object> usage) {

		static Member of(ClusterMember member, @Nullable MemberReport report) {
			return new Member(member.id(), member.kind().name(), member.state().name(), member.host(), member.port(),
					MemberLocation.httpAddressOf(member), member.incarnation(), member.startedAt(),
					(report != null) ? report.heartbeat() : null, member.attributes(),
					(report != null) ? report.usage() : Map.of());
		}

	}

	/**
	 * A page of leases. {@code next} is the {@code after} parameter for the next page, or
	 * {@code null} on the last page.
	 */
	record Leases(long revision, int total, List<ReplicaView.Lease> leases,
			@Nullable Long next) implements OperationResponseBody {

		static Leases of(ReplicaView replica, long after, int limit, NameFilter names) {
			List<ReplicaView.Lease> leases = replica.leases(after, limit + 1).stream().map(names::apply).toList();
			boolean more = leases.size() > limit;
			return new Leases(replica.revision(), replica.leaseCount(), more ? leases.subList(0, limit) : leases,
					more ? leases.get(limit - 1).id() : null);
		}

	}

	/**
	 * A page of key-value entries. {@code next} is the {@code after} parameter for the
	 * next page, or {@code null} on the last page.
	 */
	record EntryPage(long revision, List<ReplicaView.StoredEntry> entries,
			@Nullable String next) implements OperationResponseBody {

	}

	/**
	 * A page of the direct children of a key prefix. Keys that contain a further '/' are
	 * grouped into {@code folders}. {@code next} is the {@code after} parameter for the
	 * next page, or {@code null} on the last page.
	 */
	record Tree(long revision, List<String> folders, List<ReplicaView.StoredEntry> entries,
			@Nullable String next) implements OperationResponseBody {

	}

	/**
	 * A page of the locks held by any instance. {@code next} is the {@code after}
	 * parameter for the next page, or {@code null} on the last page. {@code hidden} is
	 * the number of locks in the cluster whose names are hidden, regardless of the
	 * selection.
	 */
	record Locks(int total, int hidden, List<Lock> locks, @Nullable String next) implements OperationResponseBody {
		static Locks of(TicketLocks locks, Selection selection, NameFilter names) {
			// Filter and sort by the displayed names. Otherwise, a caller could find out
			// a hidden name one character at a time by varying the selection.
			Collection<List<Ticket>> queues = locks.tickets("", true).values();
			int hidden = (int) queues.stream().filter((queue) -> names.hides(queue.get(0))).count();
			List<Lock> all = queues.stream()
				.map((queue) -> Lock.of(queue, names))
				.filter((lock) -> selection.matches(lock.name(), lock.holder()))
				.toList();
			Selection.Page<Lock> page = selection.page(all, Lock::name);
			return new Locks(all.size(), hidden, page.items(), page.next());
		}
	}

	/**
	 * Describes a held lock. {@code waiters} lists the waiting instances in the order in
	 * which they will acquire the lock.
	 */
	record Lock(String name, @Nullable String purpose, String holder, String since, long token, int waiting,
			List<String> waiters) {
		static Lock of(List<Ticket> queue, NameFilter names) {
			Ticket first = queue.get(0);
			return new Lock(names.lockName(first), first.purpose().isEmpty() ? null : first.purpose(), first.holder(),
					first.since(), first.token(), queue.size() - 1,
					queue.stream().skip(1).map(Ticket::holder).toList());
		}
	}

	record Queue(int depth, long bytes, Duration oldestAge, long rejected,
			long retried) implements OperationResponseBody {

		static Queue of(RetryQueueView queue) {
			return new Queue(queue.depth(), queue.bytes(), queue.oldestAge(), queue.rejected(), queue.retried());
		}

	}

	/**
	 * A page of changes, oldest first. {@code next} is the {@code after} parameter for
	 * the page of older changes, or {@code null} if there are none.
	 */
	record Changes(long firstRevision, long revision, List<ReplicaView.Change> changes,
			@Nullable Long next) implements OperationResponseBody {

		static Changes of(ReplicaView replica, long before, int limit, NameFilter names) {
			List<ReplicaView.Change> changes = replica.recentChanges(limit, before);
			boolean more = changes.size() >= limit && changes.get(0).revision() > replica.feedFirstRevision();
			// The signal for the workers changes up to 20 times a second and carries no
			// information.
			return new Changes(replica.feedFirstRevision(), replica.revision(),
					changes.stream()
						.filter((change) -> !change.about().equals(TaskKeys.SIGNAL))
						.map(names::apply)
						.toList(),
					more ? changes.get(0).revision() : null);
		}

	}

	/**
	 * The locations of the registered members, by member ID.
	 */
	record Locations(Map<String, MemberLocation> locations) implements OperationResponseBody {

		static Locations of(ClusterParts parts) {
			Services services = parts.services();
			Map<String, MemberLocation> locations = new TreeMap<>();
			for (ClusterMember member : parts.cluster().members().list()) {
				locations.put(member.id(), new MemberLocation(MemberLocation.httpAddressOf(member),
						(services != null) ? services.members().locate(member.id()).hostName() : null));
			}
			return new Locations(locations);
		}

	}

	record Limits(ReplicaView.Limits limits) implements OperationResponseBody {

	}

	/**
	 * The crashes of the last hour, newest first.
	 */
	record Incidents(List<RecentIncident> incidents) implements OperationResponseBody {

		private static final Duration PERIOD = Duration.ofHours(1);

		static Incidents of(ReplicaView replica, Instant now) {
			List<RecentIncident> recent = new ArrayList<>();
			for (Incident incident : replica.incidents()) {
				// Data from earlier releases can contain other kinds of incidents.
				if (incident.getKind() == Incident.Kind.MEMBER_LOST
						&& incident.getWallMillis() >= now.minus(PERIOD).toEpochMilli()) {
					recent.addFirst(RecentIncident.of(incident));
				}
			}
			return new Incidents(recent);
		}

	}

	record RecentIncident(Instant time, String kind, String member, @Nullable String httpAddress,
			@Nullable String hostName) {

		static RecentIncident of(Incident incident) {
			String key = incident.getMemberKey();
			MemberLocation location = MemberLocation.of(key, incident.getMemberRecord());
			return new RecentIncident(Instant.ofEpochMilli(incident.getWallMillis()), incident.getKind().name(),
					MemberRecord.id(key), location.httpAddress(), location.hostName());
		}

	}

	record Quotas(List<QuotaUsage> quotas) implements OperationResponseBody {

	}

	/**
	 * The report of local state. {@code checked} is false if the report is disabled or no
	 * second instance has joined yet.
	 */
	record LocalState(boolean checked, List<Finding> findings) implements OperationResponseBody {

		static LocalState of(@Nullable LocalStateReport report) {
			Optional<List<Finding>> findings = Optional.ofNullable(report).flatMap(LocalStateReport::findings);
			return new LocalState(findings.isPresent(), findings.orElseGet(List::of));
		}

	}

	record Done(String cluster, String operation, String outcome) implements OperationResponseBody {

	}

	/**
	 * The body of an error response. {@code outcome} is {@code UNKNOWN} if the operation
	 * may have taken effect or may still do so, and {@code NOT_APPLIED} otherwise.
	 */
	record Problem(int status, String detail, String outcome) implements OperationResponseBody {

	}

}
