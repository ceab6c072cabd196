package io.submarine.cluster.internal.server.raft;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;

/**
 * An immutable Raft log for {@link RaftModel} and for the table tests of the rules. Equal
 * logs that derive from the same empty log are the same object.
 * <p>
 * Servers are numbered from 0 and named from {@code a}. A set of servers is a bit mask.
 */
final class ModelLog {

	private static final List<PeerId> IDS = IntStream.range(0, 5)
		.mapToObj((server) -> new PeerId("127.0.0.1", 7000 + server, server + 1))
		.toList();

	final int length;

	final int term;

	/** The voters of the newest configuration. */
	final int voters;

	/** The old voters if the newest configuration is joint, and otherwise 0. */
	final int oldVoters;

	/** The prefix of this log that ends with the newest configuration. */
	final ModelLog configuration;

	/** This log as the rules see it. */
	final LogSummary summary;

	private final ModelLog parent;

	private final Map<Entry, ModelLog> children = new HashMap<>();

	/** Creates an empty log. */
	ModelLog() {
		this.parent = this;
		this.configuration = this;
		this.length = 0;
		this.term = 0;
		this.voters = 0;
		this.oldVoters = 0;
		this.summary = new LogSummary(0, new ConfigurationEntry(), new ConfigurationEntry());
	}

	private ModelLog(ModelLog parent, Entry entry) {
		boolean write = entry.voters() == 0;
		this.parent = parent;
		this.configuration = write ? parent.configuration : this;
		this.length = parent.length + 1;
		this.term = entry.term();
		this.voters = write ? parent.voters : entry.voters();
		this.oldVoters = write ? parent.oldVoters : entry.oldVoters();
		this.summary = write ? new LogSummary(this.length, parent.summary.newest(), parent.summary.previous())
				: new LogSummary(this.length, asSnapshot(), parent.summary.newest());
	}

	/**
	 * Parses the format of {@link #toString}. For example, {@code 1:ab 1:write 2:ab>abc}
	 * is a log with the voters a and b, a write, and a joint configuration of term 2 that
	 * adds c.
	 */
	static ModelLog parse(String entries) {
		ModelLog log = new ModelLog();
		for (String entry : entries.isEmpty() ? new String[0] : entries.split(" ", -1)) {
			String[] parts = entry.split("[:>]", -1);
			int term = Integer.parseInt(parts[0]);
			log = parts[1].equals("write") ? log.withWrite(term) : log.withConfiguration(term,
					setOf(parts[parts.length - 1]), (parts.length == 3) ? setOf(parts[1]) : 0);
		}
		return log;
	}

	static PeerId id(int server) {
		return IDS.get(server);
	}

	static PeerId id(char name) {
		return IDS.get(name - 'a');
	}

	static List<PeerId> ids(int servers) {
		return members(servers).mapToObj(ModelLog::id).toList();
	}

	static int setOf(String names) {
		return names.chars().map((name) -> 1 << (name - 'a')).sum();
	}

	static String names(int servers) {
		return members(servers).mapToObj((server) -> Character.toString('a' + server)).collect(Collectors.joining());
	}

	static boolean contains(int servers, int server) {
		return (servers & (1 << server)) != 0;
	}

	static boolean isMajority(int servers, int voters) {
		return 2 * Integer.bitCount(servers & voters) > Integer.bitCount(voters);
	}

	private static IntStream members(int servers) {
		return IntStream.range(0, IDS.size()).filter((server) -> contains(servers, server));
	}

	ModelLog withWrite(int term) {
		return withConfiguration(term, 0, 0);
	}

	ModelLog withConfiguration(int term, int voters, int oldVoters) {
		return this.children.computeIfAbsent(new Entry(term, voters, oldVoters), (entry) -> new ModelLog(this, entry));
	}

	ModelLog prefix(int length) {
		ModelLog prefix = this;
		while (prefix.length > length) {
			prefix = prefix.parent;
		}
		return prefix;
	}

	boolean startsWith(ModelLog other) {
		return prefix(other.length) == other;
	}

	ModelLog commonPrefix(ModelLog other) {
		ModelLog common = prefix(other.length);
		while (!other.startsWith(common)) {
			common = common.parent;
		}
		return common;
	}

	boolean hasVoter(int server) {
		return contains(this.voters | this.oldVoters, server);
	}

	boolean isQuorum(int servers) {
		return isMajority(servers, this.voters) && (this.oldVoters == 0 || isMajority(servers, this.oldVoters));
	}

	LogId lastId() {
		return new LogId(this.length, this.term);
	}

	/** Describes this log after a snapshot has replaced the given number of entries. */
	LogSummary compacted(int entries) {
		if (entries >= this.configuration.length) {
			return new LogSummary(this.length, prefix(entries).asSnapshot(), new ConfigurationEntry());
		}
		boolean coversPrevious = entries >= this.configuration.parent.configuration.length;
		return coversPrevious ? new LogSummary(this.length, this.summary.newest(), prefix(entries).asSnapshot())
				: this.summary;
	}

	private ConfigurationEntry asSnapshot() {
		return new ConfigurationEntry(lastId(), new Configuration(ids(this.voters)),
				new Configuration(ids(this.oldVoters)));
	}

	@Override
	public String toString() {
		if (this.length == 0) {
			return "";
		}
		String content = (this.configuration != this) ? "write"
				: ((this.oldVoters != 0) ? names(this.oldVoters) + ">" : "") + names(this.voters);
		return (this.parent + " " + this.term + ":" + content).strip();
	}

	/** A configuration, or a write if there are no voters. */
	private record Entry(int term, int voters, int oldVoters) {
	}

}
