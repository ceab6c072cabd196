package io.submarine.cluster.internal.protocol;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The server in this process. Besides the calls of any server, it offers reads of its own
 * state, which need no message.
 */
public interface LocalServer extends ClusterService {

	/**
	 * Starts the server if it does not run. A client calls this if it is used before the
	 * application has started the server.
	 */
	void start();

	/**
	 * Returns the server's address.
	 * @return the address at which other processes reach it
	 */
	ServerAddress address();

	/**
	 * Returns the server's present view of the cluster.
	 * @return an immutable view
	 */
	ClusterView view();

	/**
	 * Returns why the server does not answer local reads now. Costs one volatile read.
	 * @return {@code null} if it answers them
	 */
	@Nullable Refusal localReadRefusal();

	/**
	 * Returns an entry from the server's own state. Costs a map look-up.
	 * @param key the key
	 * @return {@code null} if there is no such entry
	 */
	@Nullable Entry localGet(String key);

	/**
	 * Returns the revision of the server's own state.
	 * @return the latest applied revision
	 */
	long localRevision();

	/**
	 * Returns how old the server's own state may be.
	 * @return milliseconds since the last message of a leader; 0 on the leader
	 */
	long stalenessMillis();

}
