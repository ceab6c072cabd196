package io.submarine.cluster.internal.server.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** Simulates for a Raft node what it detects itself. */
public final class JRaftNodes {

	private JRaftNodes() {
	}

	static JRaftNode of(Node node) {
		return (JRaftNode) NodeManager.getInstance().get(node.getGroupId(), node.getNodeId().getPeerId());
	}

	/**
	 * Whether the newest configuration in the log has so many voters, and is the first
	 * entry of a change or not. Takes no lock.
	 */
	public static boolean hasConfiguration(@Nullable Node node, int voters, boolean joint) {
		RaftStorageFactory storage = (node != null) ? ((JRaftNode) node).storage() : null;
		ConfigurationEntry newest = (storage != null) ? storage.lastConfiguration() : null;
		return newest != null && newest.getConf().size() == voters && newest.isStable() != joint;
	}

	/** Runs a task while another thread has the node's lock. */
	static void whileLocked(JRaftNode node, Runnable task) {
		CompletableFuture<Void> locked = new CompletableFuture<>();
		CompletableFuture<Void> done = new CompletableFuture<>();
		CompletableFuture<Void> holder = CompletableFuture.runAsync(() -> node.readLocked(() -> {
			locked.complete(null);
			done.join();
		}));
		locked.join();
		try {
			task.run();
		}
		finally {
			done.complete(null);
			holder.join();
		}
	}

	/** Waits until the leader was silent for a while, and reports its process as down. */
	public static void loseLeader(Node node, Duration silence) {
		JRaftNode raftNode = (JRaftNode) node;
		Awaitility.await()
			.pollInterval(Duration.ofMillis(5))
			.until(() -> System.nanoTime() - raftNode.lastContactNanos() > silence.toNanos());
		raftNode.leaderDown();
	}

}
