package io.submarine.cluster.internal.protocol;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;

/**
 * The server that runs in this process. In addition to the calls that every server
 * handles, it lets the client read the server's local state directly, without sending a
 * request.
 */
public interface LocalServer extends ClusterService {

	/**
	 * Does the part of the startup that runs application code, such as database
	 * migrations. Must be called before {@link #start} and without holding a lock,
	 * because that code may use the cluster from other threads.
	 */
	default void prepare() {
	}

	/**
	 * Returns whether the server handles all calls of this instance, whatever the role in
	 * its view is.
	 * @return {@code true} in database mode
	 */
	default boolean handlesAllCalls() {
		return false;
	}

	/**
	 * Returns why a write to a transient entry must not be sent now. Rejecting it after
	 * it was sent would end the flow, and delay all other writes.
	 * @param command the write
	 * @return the reason, or {@code null} if the write may be sent
	 */
	default @Nullable Refusal budgetRefusal(Command command) {
		return null;
	}

	/**
	 * Starts the server unless it is already running. The client calls this method if it
	 * is used before the application has started the server.
	 */
	void start();

	/**
	 * Returns the server's address.
	 * @return the address at which other instances reach the server
	 */
	ServerAddress address();

	/**
	 * Returns the server's current view of the cluster.
	 * @return an immutable view
	 */
	ClusterView view();

	/**
	 * Returns the reason why the server currently rejects local reads. This costs only
	 * one volatile read.
	 * @return the reason, or {@code null} if local reads are allowed
	 */
	@Nullable Refusal localReadRefusal();

	/**
	 * Returns an entry from the server's local state. This costs only one map lookup.
	 * @param key the key of the entry
	 * @return the entry, or {@code null} if it does not exist
	 */
	@Nullable Entry localGet(String key);

	/**
	 * Returns the revision of the server's local state.
	 * @return the latest applied revision
	 */
	long localRevision();

	/**
	 * Counts the changes in the server's local state that follow a revision.
	 * @param revision any revision
	 * @return the number of changes. In database mode, it includes only the changes that
	 * the change feed retains.
	 */
	long localChangesAfter(long revision);

	/**
	 * Returns how stale the server's local state may be.
	 * @return the number of milliseconds since the server last received a message from a
	 * Raft leader, or 0 if the server is the leader. In database mode, the time since it
	 * last read the log to its end
	 */
	long stalenessMillis();

	/**
	 * Returns whether this instance may have missed events for more than a second. The
	 * check does not rely on timers, because a throttled process runs none.
	 * @return always {@code false} with a server list
	 */
	default boolean isBehind() {
		return false;
	}

	/**
	 * Tells the server that its change feed has just served a reader of this instance.
	 * The server cannot see that, because the local client reads all changes. Never
	 * blocks.
	 */
	default void changesWanted() {
	}

}
