package io.submarine.cluster.internal.server.raft;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Copiable;
import com.alipay.sofa.jraft.util.Describer.Printer;
import org.jspecify.annotations.Nullable;

/**
 * Exposes JRaft's {@link Node} to code outside the server through a read-only proxy that
 * remains valid when the server restarts.
 */
public final class NodeHandle {

	/**
	 * The methods that only report the node's state. The proxy rejects all other methods,
	 * including those that a later JRaft version adds. They would change the node without
	 * the server's knowledge, expose its log entries to modification, or run the caller's
	 * code on threads that the cluster depends on.
	 */
	private static final Set<String> QUERIES = Set.of("describe", "getGroupId", "getLastAppliedLogIndex",
			"getLastCommittedIndex", "getLastLogIndex", "getLeaderId", "getNodeId", "getNodeMetrics", "getNodeState",
			"getNodeTargetPriority", "getOptions", "getRaftOptions", "isLeader", "listAliveLearners", "listAlivePeers",
			"listLearners", "listPeers");

	private NodeHandle() {
	}

	/**
	 * Returns a proxy that delegates to the current node. The proxy throws an
	 * {@link UnsupportedOperationException} for a method that is not a query, and an
	 * {@link IllegalStateException} for a query while the server is not running.
	 */
	@SuppressWarnings("ReferenceEquality") // Implements equals.
	public static Node to(Supplier<@Nullable Node> node) {
		InvocationHandler handler = (proxy, method, arguments) -> {
			if (method.getDeclaringClass() == Object.class) {
				return switch (method.getName()) {
					case "equals" -> proxy == arguments[0];
					case "hashCode" -> System.identityHashCode(proxy);
					default -> "handle to " + node.get();
				};
			}
			if (!QUERIES.contains(method.getName())) {
				throw new UnsupportedOperationException(
						("Node.%s is not supported, because the Node bean is read-only. "
								+ "The call would bypass the cluster server and could break its guarantees. %s")
							.formatted(method.getName(), alternativeTo(method.getName())));
			}
			Node present = node.get();
			if (present == null) {
				throw new IllegalStateException("The JRaft node is not available because this server is not running");
			}
			if (method.getName().equals("describe")) {
				present.describe(new TextPrinter((Printer) arguments[0]));
				return null;
			}
			try {
				return copyOf(method.invoke(present, arguments));
			}
			catch (InvocationTargetException ex) {
				throw ex.getCause();
			}
		};
		return (Node) Proxy.newProxyInstance(NodeHandle.class.getClassLoader(), new Class<?>[] { Node.class }, handler);
	}

	/**
	 * Copies a result, because JRaft returns the mutable options and peer IDs that the
	 * node itself uses. A copy of the options contains neither the state machine nor the
	 * storage. The metrics are not copied, so that a reporter sees later ones too.
	 */
	private static @Nullable Object copyOf(@Nullable Object result) {
		if (result instanceof Copiable<?> original) {
			return original.copy();
		}
		if (result instanceof NodeId id) {
			return new NodeId(id.getGroupId(), id.getPeerId().copy());
		}
		if (result instanceof List<?> peers) {
			return peers.stream().map((peer) -> ((PeerId) peer).copy()).toList();
		}
		return result;
	}

	private static String alternativeTo(String method) {
		return switch (method) {
			case "apply", "readIndex", "readCommittedUserLog" ->
				"Use ClusterMetadataTemplate for writes and linearizable reads.";
			case "addPeer", "removePeer", "changePeers", "resetPeers", "addLearners", "removeLearners",
					"resetLearners" ->
				"The cluster selects its servers automatically. To change them, change submarine.server.addr.";
			case "init", "shutdown", "join" -> "The server starts and stops with the application.";
			case "snapshot", "snapshotSync" -> "Use ClusterServer.takeSnapshot instead.";
			case "transferLeadershipTo" -> "Use ClusterServer.transferLeadership instead.";
			case "resetElectionTimeoutMs" -> "Set submarine.cluster.election-timeout instead.";
			default -> "Use ClusterServer to observe the other servers.";
		};
	}

	/**
	 * Passes on only text, because JRaft prints the collections that hold its
	 * replicators.
	 */
	private record TextPrinter(Printer target) implements Printer {

		@Override
		public Printer print(Object value) {
			this.target.print(String.valueOf(value));
			return this;
		}

		@Override
		public Printer println(Object value) {
			this.target.println(String.valueOf(value));
			return this;
		}

	}

}
