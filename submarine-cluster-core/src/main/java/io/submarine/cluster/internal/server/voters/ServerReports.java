package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the other servers report about themselves, for as long as they answer. The leader
 * asks for it, and every server that knows no leader. Only what is answered at an address
 * counts, and among instances also the question of a leader.
 * <p>
 * Changes need a majority of servers with disk space, and are refused only without one.
 * The weakest server decides on limits that are equal for all.
 */
public final class ServerReports {

	private static final Logger logger = LoggerFactory.getLogger(ServerReports.class);

	/** For how long a report counts. */
	public static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(3);

	/** Within this time, each server is asked by the leader of its cluster. */
	public static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final ServerAddress self;

	private final DiskMonitor disk;

	private final long storeShare;

	private final Supplier<ServerReport> identity;

	private final Exchange exchange;

	private final Clock clock;

	private final Map<ServerAddress, Received> others = new ConcurrentHashMap<>();

	/** The last answer at each address, however old it is. */
	private final Map<ServerAddress, Received> remembered = new ConcurrentHashMap<>();

	/** Answers of servers that have another address than the one that was asked. */
	private final Map<ServerAddress, Received> misdirected = new ConcurrentHashMap<>();

	/** Answers of servers with another DNS name in their settings. They count as none. */
	private final Map<ServerAddress, Received> otherNames = new ConcurrentHashMap<>();

	/** The last question of a leader. */
	private volatile @Nullable ServerReport ofLeader;

	/** The last voter that has asked, and is not listed. */
	private volatile @Nullable Received unlisted;

	private volatile @Nullable String refusal;

	/**
	 * Creates one without reports of other servers.
	 * @param disk this server's disk
	 * @param storeShare the largest store that fits this server's heap, in bytes
	 * @param identity the part of this server's report that says who it is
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

	/** This server's report. */
	ServerReport own() {
		String problem = this.disk.problem();
		return this.identity.get()
			.toBuilder()
			.setAddress(this.self.toString())
			.setStoreBytes(this.storeShare)
			.setDiskProblem((problem != null) ? problem : "")
			.build();
	}

	/**
	 * Asks other servers for their reports.
	 * @param news runs after each answer that tells of progress
	 */
	public void ask(Collection<ServerAddress> servers, Runnable news) {
		ServerReport own = own();
		long now = this.clock.nanoTime();
		for (ServerAddress server : servers) {
			this.exchange.ask(server, own, (report) -> {
				// A server that is still checking its files answers with an empty report.
				if (!report.getAddress().isEmpty() && receive(server, new Received(report, now), own)) {
					news.run();
				}
			});
		}
	}

	/** Returns whether the report tells of progress. */
	private boolean receive(ServerAddress server, Received received, ServerReport own) {
		ServerReport report = received.report;
		Map<ServerAddress, Received> kind = !report.getAddress().equals(server.toString()) ? this.misdirected
				: report.getName().equals(own.getName()) ? this.others : this.otherNames;
		kind.merge(server, received, Received::newer);
		boolean isNews = isNews(server, report);
		this.remembered.merge(server, received, ServerReports::noticeOlderCopy);
		return isNews;
	}

	/**
	 * Takes the question of a leader among instances like an answer, so that standbys
	 * need not ask.
	 * @return whether it tells of progress
	 */
	boolean receiveQuestion(ServerReport leader) {
		return receive(ServerAddress.parse(leader.getAddress()), new Received(leader, this.clock.nanoTime()), own());
	}

	/** An older copy of a data directory has the same id, so nothing else shows it. */
	private static Received noticeOlderCopy(Received before, Received now) {
		ServerReport report = now.report;
		if (report.getId() == before.report.getId() && report.getStartedMillis() > before.report.getStartedMillis()
				&& report.getIndexAtStart() < before.report.getDurableIndex()) {
			logger
				.warn("{} was started with an older copy of its data directory: its log ended at {}, but had reached {}."
						+ " A leader brings it up to date, but an election before that can lose acknowledged writes. Next time, start it empty",
						report.getAddress(), report.getIndexAtStart(), before.report.getDurableIndex());
		}
		return before.newer(now);
	}

	/** Answers a server that asks for this server's report. */
	ServerReport answer(ServerReport caller) {
		ServerReport own = own();
		if (caller.hasOverview() && caller.getDataSet() == own.getDataSet()) {
			this.ofLeader = caller;
		}
		if (caller.getHasData() && caller.getHasVote() && !own.getListedList().contains(caller.getAddress())) {
			this.unlisted = new Received(caller, this.clock.nanoTime());
		}
		return own;
	}

	/** Whether a report shows progress since the last answer of its server. */
	boolean isNews(ServerAddress server, ServerReport report) {
		Received last = this.remembered.get(server);
		return last == null || !progress(last.report).equals(progress(report));
	}

	/** The parts of a report that other servers wait for. */
	private static List<?> progress(ServerReport report) {
		return List.of(report.getStartedMillis(), report.getDataSet(), report.getHasData(),
				report.getLastLogIndex() > 0, report.getConfirmedVotersList(), report.getNodeRunning(),
				report.getReady(), report.getLeaving(), report.getBegins(), report.getReleasedList());
	}

	/** The answers that count now, and this server's own report. */
	Answers answers() {
		SortedMap<ServerAddress, ServerAddress> aliases = new TreeMap<>();
		this.misdirected
			.forEach((alias, received) -> aliases.put(alias, ServerAddress.parse(received.report.getAddress())));
		return new Answers(this.self, new TreeMap<>(this.others), aliases, own());
	}

	/** Answers a server that could only connect as a client, because it is not listed. */
	public ServerReport answerRejected(boolean voter) {
		return answer(
				ServerReport.newBuilder().setAddress("another server").setHasData(voter).setHasVote(voter).build());
	}

	/** The servers as the leader has last described them; {@code null} if it has not. */
	@Nullable Overview overviewOf(ServerAddress leader) {
		ServerReport last = this.ofLeader;
		return (last != null && last.getAddress().equals(leader.toString())) ? last.getOverview() : null;
	}

	/**
	 * Sentences to append to a message, about addresses that lead to other servers.
	 * @param withAliases whether a server must be listed by its own address
	 */
	String wrongNames(boolean withAliases) {
		Stream<String> aliases = this.misdirected.entrySet()
			.stream()
			.filter((server) -> withAliases)
			.map((server) -> ". The server at %s calls itself %s: use the same name in all server lists"
				.formatted(server.getKey(), server.getValue().report.getAddress()));
		Stream<String> names = this.otherNames.values()
			.stream()
			.map(Received::report)
			.map((report) -> ". The server at %s has %s in submarine.server.addr: all servers of a cluster need the same setting"
				.formatted(report.getAddress(),
						report.getName().isEmpty() ? "a server list" : "dns:" + report.getName()));
		return Stream.concat(aliases, names).sorted().collect(Collectors.joining());
	}

	/**
	 * The address of a voter that has asked lately, although it is not listed: this
	 * server belongs to its cluster.
	 */
	@Nullable String unlistedCaller() {
		Received last = this.unlisted;
		return (last != null && this.clock.nanoTime() - last.askedNanos < CALL_NANOS) ? last.report.getAddress() : null;
	}

	/**
	 * The reports of all servers, including this one, that were asked for after a moment.
	 */
	public Map<ServerAddress, ServerReport> since(long nanos) {
		return answers().since(nanos);
	}

	/**
	 * The minimum of a number in the reports of all servers.
	 * @param servers the other servers
	 * @param present replaces the number of servers without a report, so that the result
	 * exceeds it only if all servers have reported
	 */
	public long minimum(Collection<ServerAddress> servers, ToLongFunction<ServerReport> number, long present) {
		long minimum = number.applyAsLong(own());
		for (ServerAddress server : servers) {
			Received received = this.others.get(server);
			// A newcomer at the address of a lost voter must meet the limits, not lower
			// them.
			minimum = Math.min(minimum,
					(received != null && received.report.getHasVote()) ? number.applyAsLong(received.report) : present);
		}
		return minimum;
	}

	/** Whether another server has disk space; true also if it has sent no report. */
	public boolean hasDiskSpace(ServerAddress server) {
		Received received = this.others.get(server);
		return received == null || received.report.getDiskProblem().isEmpty();
	}

	/** Whether neither this server nor one that has reported is short of disk space. */
	public boolean allHaveDiskSpace() {
		return this.disk.problem() == null && this.others.keySet().stream().allMatch(this::hasDiskSpace);
	}

	/**
	 * Checks whether a majority has disk space. Called periodically.
	 * @param servers the number of servers
	 * @param alive the servers that answer this leader, including itself; empty if it
	 * does not lead. Used only if a disk is short of space.
	 */
	public void check(int servers, Supplier<List<ServerAddress>> alive) {
		long now = this.clock.nanoTime();
		this.others.values().removeIf((received) -> now - received.askedNanos > VALID_NANOS);
		this.misdirected.values().removeIf((received) -> now - received.askedNanos > VALID_NANOS);
		this.otherNames.values().removeIf((received) -> now - received.askedNanos > VALID_NANOS);
		// Instances come and go without end.
		this.remembered.values()
			.removeIf((received) -> !received.report.getName().isEmpty()
					&& now - received.askedNanos > KnownInstances.MEMORY_NANOS);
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
		return "changes need disk space on %s of %s servers. Free disk space there, then changes continue by themselves: %s"
			.formatted(needed, servers,
					problems.entrySet()
						.stream()
						.map((server) -> server.getKey() + ": " + server.getValue())
						.collect(Collectors.joining("; ")));
	}

	/**
	 * Why this server, as leader, refuses changes; {@code null} if enough disks have
	 * space.
	 */
	public @Nullable String refusal() {
		return this.refusal;
	}

	/** Sends this server's report to another one, which answers with its own. */
	public interface Exchange {

		void ask(ServerAddress server, ServerReport own, Consumer<ServerReport> answer);

	}

	/**
	 * The reports at one moment.
	 *
	 * @param aliases addresses that lead to a server with another address
	 */
	record Answers(ServerAddress self, SortedMap<ServerAddress, Received> others,
			SortedMap<ServerAddress, ServerAddress> aliases, ServerReport own) {

		/** The reports that were asked for after a moment, and this server's own. */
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
		 * Whether each server has answered since a moment, is down, or has had enough
		 * time.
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

		/** A slow answer must not replace a newer one. */
		Received newer(Received other) {
			return (this.askedNanos - other.askedNanos > 0) ? this : other;
		}

	}

}
