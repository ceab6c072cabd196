package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import org.jspecify.annotations.Nullable;

/** The server, as its {@link VoterDriver} needs it. Thread-safe. */
public interface VoterHost {

	Status status();

	Data data();

	Store store();

	/** Whether the Raft node leads, although the server may not serve clients yet. */
	boolean isLeader();

	/**
	 * The newest voters in the log; {@code null} if it has none, or the node does not
	 * run. May block.
	 */
	@Nullable Voters loggedVoters();

	/**
	 * The last log entry on disk; index 0 if the node is locked, or with a server list
	 * does not run.
	 */
	LogId lastLogId();

	/** How many entries the voters and further servers lack. Only a leader knows it. */
	Map<ServerAddress, Long> replicationLag(List<PeerId> further);

	/** Whether a server is known to be down or out of reach. */
	boolean isDown(ServerAddress server);

	/** Like {@link #isDown}, but false for a server that is only slow to connect. */
	boolean isAbsent(ServerAddress server);

	/** How many other servers are connected. */
	int connected();

	List<String> rejectedConnections();

	void keepConnected(List<ServerAddress> others);

	/** The identity is on disk when this returns. */
	void storeIdentity(IdentityFile identity);

	/** Stores whether the cluster is known to have data that this server lacks. */
	void rememberData(boolean known);

	/**
	 * Stores a new data set, empty or from the backup, and returns the identity of its
	 * only voter.
	 */
	IdentityFile bootstrap(IdentityFile identity);

	/** Throws if the backup is a damaged file. */
	void checkBackup();

	/** Logs why the backup is not restored. */
	void ignoreBackup(String reason);

	/**
	 * The failure of a start that would put an empty cluster in the place of known data.
	 */
	ServerStartException dataIsKnown();

	/**
	 * Starts the Raft node.
	 * @param firstVoter this server, if it begins an empty log
	 */
	void startNode(@Nullable PeerId firstVoter);

	/** Tells the Raft node the last known voters. */
	void setVoters(List<PeerId> voters);

	/** Sets whether the node does not become a candidate. It still votes for others. */
	void holdElections(boolean hold);

	/** No leader runs, so the node need not wait for an election timeout. */
	void electNow();

	/**
	 * Changes the voters, as leader. New ones are brought up to date first.
	 * @param done called once, on any thread, with the failure or {@code null}
	 */
	void changeVoters(List<PeerId> before, List<PeerId> after, Consumer<@Nullable String> done);

	/** Hands leadership over; by default to the voter that has most of the log. */
	void transferLeadership(@Nullable ServerAddress successor);

	/** Looks the DNS name up on another thread, and passes its addresses on, or none. */
	void lookUp(Consumer<List<ServerAddress>> found);

	/** Tells the transport where the instances with these ids are. */
	void locate(Map<Integer, ServerAddress> addresses);

	/** Lets the change that adds these servers fail soon. */
	void cancelCopy(List<PeerId> newcomers);

	/**
	 * Starts this instance again under a new id, as the only voter of a new data set.
	 * That begins with its log, or as a new cluster does if it has none.
	 */
	void recover(List<Long> replaces);

	/**
	 * Starts this instance again under a new id, without data, in another data set.
	 * @param reason why it gives up its data; {@code null} if it has none, and is to stay
	 * as it is if it has received some meanwhile
	 */
	void turnTo(long dataSet, List<Long> replaces, @Nullable String reason);

	/** Stops the Raft node, and stores that a recovery has replaced its data. */
	void retire();

	/** Stops this server, which has no data, and starts it again under a new id. */
	void restartAsNew();

	/** Closes the server's port, and starts the server again. */
	void fail(String reason);

	/** The server is among these voters. */
	void voteWith(List<ServerAddress> voters);

	/** The server refuses all calls, and tells callers where the cluster is. */
	void becomeClient(String reason, @Nullable ServerAddress leader, long term, List<ServerAddress> voters);

	/** Shows in the server's status what it waits for; {@code null} for nothing. */
	void waitFor(@Nullable String reason);

	/** Asks for an early call of {@link VoterDriver#tick}. */
	void tickSoon();

	/**
	 * Who leads, as far as the server knows.
	 *
	 * @param leading whether the server leads, and serves clients
	 */
	record Status(boolean leading, @Nullable ServerAddress leader, long term) {
	}

	/**
	 * The data directory and the Raft node.
	 *
	 * @param stored whether the directory had data before the node started
	 * @param replaced whether a recovery at another server has replaced that data
	 * @param hasEntries whether a log is known to have entries
	 * @param term that of the last leader that the Raft node has followed
	 */
	record Data(boolean stored, boolean replaced, boolean nodeStarted, boolean hasEntries, long term) {
	}

	/**
	 * The replicated state, which is empty after a restart until a leader is known.
	 *
	 * @param bootstrapped whether the cluster has begun to take writes
	 * @param neededBytes the store for which a new voter needs room
	 */
	record Store(boolean bootstrapped, int formatLevel, long neededBytes) {
	}

}
