package io.submarine.cluster.internal.server.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Inspects Raft nodes, and simulates conditions that a node would normally detect on its
 * own.
 */
public final class JRaftNodes {

	private JRaftNodes() {
	}

	static JRaftNode of(Node node) {
		return (JRaftNode) NodeManager.getInstance().get(node.getGroupId(), node.getNodeId().getPeerId());
	}

	/**
	 * Returns whether the newest configuration in the log has the given number of voters,
	 * and is a joint configuration exactly if {@code joint} is true. This method does not
	 * lock the node.
	 */
	public static boolean hasConfiguration(@Nullable Node node, int voters, boolean joint) {
		RaftStorageFactory storage = (node != null) ? ((JRaftNode) node).storage() : null;
		ConfigurationEntry newest = (storage != null) ? storage.lastConfiguration() : new ConfigurationEntry();
		return newest.getConf().size() == voters && newest.isStable() != joint;
	}

	/** Runs a task while another thread holds the node's lock. */
	static void whileLocked(JRaftNode node, Runnable task) {
		CompletableFuture<Void> locked = new CompletableFuture<>();
		CompletableFuture<Void> done = new CompletableFuture<>();
		CompletableFuture<Void> holder = CompletableFuture.runAsync(() -> node.readLocked(() -> {
			locked.complete(null);
			done.join();
		}), Thread.ofPlatform()::start);
		locked.join();
		try {
			task.run();
		}
		finally {
			done.complete(null);
			holder.join();
		}
	}

	/**
	 * Waits until the node has not heard from the leader for the given time, and then
	 * reports the leader's process as down.
	 */
	public static void loseLeader(Node node, Duration silence) {
		JRaftNode raftNode = (JRaftNode) node;
		Awaitility.await()
			.pollInterval(Duration.ofMillis(5))
			.until(() -> System.nanoTime() - raftNode.lastContactNanos() > silence.toNanos());
		raftNode.leaderDown();
	}

}
