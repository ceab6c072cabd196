package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.protocol.ServerSummary;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Collects the status reports that the other servers send about themselves, and discards
 * a report when its server stops responding. The Raft leader polls for reports, and so
 * does every server that knows no leader.
 * <p>
 * A report is trusted only if it is the response to a request that this server sent to
 * that address. The report that a caller attaches to its own request is not stored.
 * <p>
 * The reports also determine whether the leader accepts writes and which limits apply.
 * Writes require a majority of the servers to have enough disk space, so a minority of
 * full disks does not block them as long as the leader's own disk is not full.
 */
public final class ServerReports {

	private static final Logger logger = Loggers.get(ServerReports.class);

	/**
	 * How long a report remains valid after it was requested.
	 */
	public static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(3);

	/**
	 * The time within which a Raft leader polls every server of its cluster at least
	 * once.
	 */
	public static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final ServerAddress self;

	private final DiskMonitor disk;

	private final long storeShare;

	private final Supplier<ServerReport> identity;

	private final Exchange exchange;

	private final Clock clock;

	private final Map<ServerAddress, Received> others = new ConcurrentHashMap<>();

	/**
	 * The last response from each address. Unlike the other maps, this map keeps a report
	 * after it has expired.
	 */
	private final Map<ServerAddress, Received> remembered = new ConcurrentHashMap<>();

	/**
	 * The responses in which a server reported an address other than the one that the
	 * request was sent to.
	 */
	private final Map<ServerAddress, Received> misdirected = new ConcurrentHashMap<>();

	/**
	 * The report that a Raft leader sent with its most recent request.
	 */
	private volatile @Nullable ServerReport ofLeader;

	/**
	 * The most recent request from a voter that is not on this server's list.
	 */
	private volatile @Nullable Received unlisted;

	private volatile @Nullable String refusal;

	/**
	 * The longest lock trust that another server has reported. It is never lowered,
	 * because that server may have confirmed a lock just before it disappeared.
	 */
	private final AtomicLong longestLockTrustMillis = new AtomicLong();

	private final AddressClaims claims = new AddressClaims();

	/**
	 * Creates an object that does not hold any reports of other servers yet.
	 * @param disk the monitor of this server's disk
	 * @param storeShare the size in bytes of the largest key-value store that this server
	 * accepts
	 * @param identity supplies the part of this server's report that identifies the
	 * server and its role
	 */
	public ServerReports(ServerAddress self, DiskMonitor disk, long storeShare, Supplier<ServerReport> identity,
			Exchange exchange, Clock clock) {
		this.clock = clock;
		this.self = self;
		this.disk = disk;
		this.storeShare = storeShare;
		this.identity = identity;
		this.exchange = exchange;
	}

	public DiskMonitor disk() {
		return this.disk;
	}

	/**
	 * Builds this server's current report.
	 */
	ServerReport own() {
		String problem = this.disk.problem();
		ServerReport report = this.identity.get();
		return report.toBuilder()
			.setRecoveryDelayMillis(Math.max(report.getRecoveryDelayMillis(),
					Math.max(report.getLockTrustMillis(), longestLockTrustMillis())))
			.setAddress(this.self.toString())
			.setStoreBytes(this.storeShare)
			.setDiskProblem((problem != null) ? problem : "")
			.build();
	}

	/**
	 * Requests the reports of the given servers without waiting for the responses.
	 * @param news called after each response that shows progress, as defined by
	 * {@link #isNews}
	 */
	public void ask(Collection<ServerAddress> servers, Runnable news) {
		if (servers.isEmpty()) {
			return;
		}
		ServerReport own = own();
		long now = this.clock.nanoTime();
		for (ServerAddress server : servers) {
			this.exchange.ask(server, own, (report) -> {
				// Ignore empty reports, which a server sends while it is still checking
				// its files.
				if (!report.getAddress().isEmpty() && receive(server, new Received(report, now))) {
					news.run();
				}
			});
		}
	}

	/**
	 * Stores a report and returns whether it shows progress since the previous report
	 * from that address.
	 */
	private boolean receive(ServerAddress server, Received received) {
		ServerReport report = received.report;
		Map<ServerAddress, Received> kind = report.getAddress().equals(server.toString()) ? this.others
				: this.misdirected;
		kind.merge(server, received, Received::newer);
		notice(report);
		boolean isNews = isNews(server, report);
		this.remembered.merge(server, received, ServerReports::noticeOlderCopy);
		return isNews;
	}

	private void notice(ServerReport report) {
		this.longestLockTrustMillis.accumulateAndGet(report.getLockTrustMillis(), Math::max);
		this.claims.record(report, this.clock.nanoTime());
	}

	/**
	 * Checks that no two running servers claim the same address.
	 */
	Decision checkAddresses() {
		return this.claims.check(this.clock.nanoTime());
	}

	/**
	 * Returns the limit on the trust of lock holders that the Raft leader sent with its
	 * last request, or 0 if no leader has sent a request.
	 */
	public long lockTrustMillisOfLeader() {
		ServerReport leader = this.ofLeader;
		return (leader != null) ? leader.getLockTrustMillis() : 0;
	}

	/**
	 * Returns the longest limit on the trust of lock holders that another server has
	 * reported since this server started, or 0 if no server has reported.
	 */
	public long longestLockTrustMillis() {
		return this.longestLockTrustMillis.get();
	}

	/**
	 * Returns how long a recovery must wait so that no holder trusts a lock anymore. This
	 * is the longest limit that this server or any responding server has seen.
	 */
	public Duration recoveryDelay() {
		Collection<ServerReport> recent = since(this.clock.nanoTime() - VALID_NANOS).values();
		return Duration.ofMillis(recent.stream().mapToLong(ServerReport::getRecoveryDelayMillis).max().orElse(0));
	}

	/**
	 * Returns the newer of two reports from the same address, and logs a warning if the
	 * server has restarted with a shorter log than it had stored durably. That happens
	 * when an old copy of its data directory was restored. The copy has the same server
	 * ID, so the log position is the only way to detect it.
	 */
	private static Received noticeOlderCopy(Received before, Received now) {
		ServerReport report = now.report;
		if (report.getId() == before.report.getId() && report.getStartedMillis() > before.report.getStartedMillis()
				&& report.getIndexAtStart() < before.report.getDurableIndex()) {
			logger.warn("Server {} was started with an older copy of its data directory. Its Raft log ended at "
					+ "index {} at startup, but had previously reached index {}. The Raft leader will bring "
					+ "the server up to date, but if the servers that have the missing entries are down, an election "
					+ "before then loses acknowledged writes. In the "
					+ "future, start the server with an empty data directory instead of an old copy.",
					report.getAddress(), report.getIndexAtStart(), before.report.getDurableIndex());
		}
		return before.newer(now);
	}

	/**
	 * Handles a request from another server and returns this server's report. Also
	 * records the request if it comes from the Raft leader or from a voter that is not on
	 * this server's list.
	 */
	ServerReport answer(ServerReport caller) {
		notice(caller);
		ServerReport own = own();
		if (caller.hasOverview() && caller.getDataSet() == own.getDataSet()) {
			this.ofLeader = caller;
		}
		if (caller.getHasData() && caller.getHasVote() && !own.getListedList().contains(caller.getAddress())) {
			this.unlisted = new Received(caller, this.clock.nanoTime());
		}
		return own;
	}

	/**
	 * Returns whether a report shows progress, which means that a field that other
	 * servers may be waiting for has changed since the last response from that server.
	 */
	boolean isNews(ServerAddress server, ServerReport report) {
		Received last = this.remembered.get(server);
		return last == null || !progress(last.report).equals(progress(report));
	}

	/**
	 * Returns the fields of a report whose changes other servers may be waiting for.
	 */
	private static List<?> progress(ServerReport report) {
		return List.of(report.getStartedMillis(), report.getDataSet(), report.getHasData(),
				report.getLastLogIndex() > 0, report.getConfirmedVotersList(), report.getReplacesList(),
				report.getDiskProblem().isEmpty(), report.getDiskStalled(),
				report.getOverview().getServersList().stream().map(ServerSummary::getId).toList());
	}

	/**
	 * Returns a snapshot of the currently valid responses, together with this server's
	 * own report.
	 */
	Answers answers() {
		return new Answers(this.self, new TreeMap<>(this.others), own());
	}

	/**
	 * Returns this server's report to a server that could connect only as a client
	 * because it is not on this server's list.
	 */
	public ServerReport answerRejected(boolean voter) {
		return answer(
				ServerReport.newBuilder().setAddress("another server").setHasData(voter).setHasVote(voter).build());
	}

	/**
	 * Returns the overview that the given leader sent with its last request, or
	 * {@code null} if no request from that leader is stored.
	 */
	@Nullable Overview overviewOf(ServerAddress leader) {
		ServerReport last = this.ofLeader;
		return (last != null && last.getAddress().equals(leader.toString())) ? last.getOverview() : null;
	}

	/**
	 * Returns hints about addresses at which a server with a different address responds.
	 * Each hint starts with a period and a space, so the result can be appended to
	 * another message. The result is empty if there is nothing to report.
	 */
	String configurationHints() {
		return this.misdirected.entrySet()
			.stream()
			.map((server) -> (". The server at %s identifies itself as %s. Use the same address for that server in all "
					+ "server lists (submarine.server.addr)")
				.formatted(server.getKey(), server.getValue().report.getAddress()))
			.sorted()
			.collect(Collectors.joining());
	}

	/**
	 * Returns the address of a voter that recently requested this server's report but is
	 * not on this server's list, or {@code null} if there is none. Such a request shows
	 * that an existing cluster expects this server to be part of it.
	 */
	@Nullable String unlistedCaller() {
		Received last = this.unlisted;
		return (last != null && this.clock.nanoTime() - last.askedNanos < CALL_NANOS) ? last.report.getAddress() : null;
	}

	/**
	 * Returns the reports that were requested after the given time, together with this
	 * server's own report.
	 */
	public Map<ServerAddress, ServerReport> since(long nanos) {
		return answers().since(nanos);
	}

	/**
	 * Returns the minimum of a value across the reports of this server and the given
	 * servers.
	 * @param servers the other servers
	 * @param present the value that is currently in effect. It is used for every server
	 * that has not reported or is not a voter, so the result can exceed it only if all
	 * servers have reported as voters
	 */
	public long minimum(Collection<ServerAddress> servers, ToLongFunction<ServerReport> number, long present) {
		long minimum = number.applyAsLong(own());
		for (ServerAddress server : servers) {
			Received received = this.others.get(server);
			// Ignore servers that are not voters. A new server at the address of a lost
			// voter must not decide before it has become a voter itself.
			minimum = Math.min(minimum,
					(received != null && received.report.getHasVote()) ? number.applyAsLong(received.report) : present);
		}
		return minimum;
	}

	/**
	 * Returns the limits that this server and the given servers want.
	 * @param required the servers that want the current limits unless they have reported
	 * @param optional the servers that count only if they have reported
	 */
	public List<Limits> wantedLimits(Collection<ServerAddress> required, Collection<ServerAddress> optional) {
		List<Limits> wanted = new ArrayList<>(List.of(own().getLimits()));
		for (ServerAddress server : required) {
			Received received = this.others.get(server);
			wanted.add((received != null) ? received.report.getLimits() : Limits.getDefaultInstance());
		}
		optional.stream()
			.map(this.others::get)
			.filter(Objects::nonNull)
			.forEach((received) -> wanted.add(received.report.getLimits()));
		return wanted;
	}

	/**
	 * Returns the format level that the first voters of a new cluster support. Their
	 * latest reports may date from before they became voters.
	 */
	public int firstFormatLevel(Collection<ServerAddress> servers) {
		int level = own().getFormatLevel();
		for (ServerAddress server : servers) {
			Received received = this.others.get(server);
			level = Math.min(level, (received != null) ? received.report.getFormatLevel() : 0);
		}
		return level;
	}

	/**
	 * Returns the highest log index that another server of the given data set has
	 * recently reported as committed, or 0 if there is no such report.
	 */
	public long committedIndex(long dataSet) {
		return this.others.values()
			.stream()
			.filter((received) -> received.report.getDataSet() == dataSet)
			.mapToLong((received) -> received.report.getDurableIndex())
			.max()
			.orElse(0);
	}

	/**
	 * Returns whether another server has enough disk space. A server that has not
	 * reported is assumed to have enough.
	 */
	public boolean hasDiskSpace(ServerAddress server) {
		Received received = this.others.get(server);
		return received == null || received.report.getDiskProblem().isEmpty();
	}

	/**
	 * Returns whether this server and all servers that have reported have enough disk
	 * space.
	 */
	public boolean allHaveDiskSpace() {
		for (Received received : this.others.values()) {
			if (!received.report.getDiskProblem().isEmpty()) {
				return false;
			}
		}
		return this.disk.problem() == null;
	}

	/**
	 * Discards expired reports, and updates {@link #refusal()} according to whether a
	 * majority of the servers has enough disk space. Called periodically.
	 * @param servers the total number of servers
	 * @param alive supplies the servers that respond to this leader, including the leader
	 * itself, or an empty list if this server is not the leader. It is called only if
	 * some server is low on disk space.
	 */
	public void check(int servers, Supplier<List<ServerAddress>> alive) {
		long now = this.clock.nanoTime();
		this.others.values().removeIf((received) -> now - received.askedNanos > VALID_NANOS);
		this.misdirected.values().removeIf((received) -> now - received.askedNanos > VALID_NANOS);
		String problem = this.disk.problem();
		List<ServerAddress> answering = allHaveDiskSpace() ? List.of() : alive.get();
		this.refusal = answering.isEmpty() ? null : refusal(servers, answering, problem);
	}

	private @Nullable String refusal(int servers, List<ServerAddress> alive, @Nullable String problem) {
		long withSpace = alive.stream().filter(this::hasDiskSpace).count() - ((problem != null) ? 1 : 0);
		int needed = servers / 2 + 1;
		if (withSpace >= needed && !this.disk.isFull()) {
			return null;
		}
		Map<String, String> problems = new TreeMap<>();
		this.others.forEach((server, received) -> {
			if (!received.report.getDiskProblem().isEmpty()) {
				problems.put(server.toString(), received.report.getDiskProblem());
			}
		});
		if (problem != null) {
			problems.put(this.self.toString(), problem);
		}
		return ("writes are rejected for lack of disk space. Writes need enough disk space on %s of %s "
				+ "servers, and the disk of the Raft leader must not be full. Writes resume automatically "
				+ "when you free up disk space on the following servers: %s")
			.formatted(needed, servers,
					problems.entrySet()
						.stream()
						.map((server) -> server.getKey() + ": " + server.getValue())
						.collect(Collectors.joining("; ")));
	}

	/**
	 * Returns the reason why this server, as the Raft leader, rejects writes, or
	 * {@code null} if enough servers have disk space.
	 */
	public @Nullable String refusal() {
		return this.refusal;
	}

	/**
	 * The transport for reports. It sends this server's report to another server, which
	 * responds with its own report.
	 */
	public interface Exchange {

		void ask(ServerAddress server, ServerReport own, Consumer<ServerReport> answer);

	}

	/**
	 * A snapshot of the valid reports at one point in time.
	 */
	record Answers(ServerAddress self, SortedMap<ServerAddress, Received> others, ServerReport own) {

		/**
		 * Returns the reports that were requested after the given time, together with
		 * this server's own report.
		 */
		Map<ServerAddress, ServerReport> since(long nanos) {
			Map<ServerAddress, ServerReport> recent = new TreeMap<>();
			this.others.forEach((server, received) -> {
				if (received.askedNanos - nanos > 0) {
					recent.put(server, received.report);
				}
			});
			recent.put(this.self, this.own);
			return recent;
		}

		/**
		 * Returns whether there is no need to wait for more responses. That is the case
		 * if each of the given servers either has responded to a request sent after
		 * {@code sinceNanos} or is down, or if {@link #VALID_NANOS} has elapsed since
		 * that time.
		 */
		boolean areComplete(Collection<ServerAddress> servers, Collection<ServerAddress> down, long sinceNanos,
				long now) {
			return now - sinceNanos > VALID_NANOS || servers.stream().allMatch((server) -> {
				Received received = this.others.get(server);
				return (received != null && received.askedNanos - sinceNanos > 0) || down.contains(server);
			});
		}

	}

	record Received(ServerReport report, long askedNanos) {

		/**
		 * Returns whichever of the two reports was requested later, so that a delayed
		 * response does not overwrite a newer one.
		 */
		Received newer(Received other) {
			return (this.askedNanos - other.askedNanos > 0) ? this : other;
		}

	}

}
