package io.submarine.cluster.internal.server.raft;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.Node;
import org.jspecify.annotations.Nullable;

/**
 * Exposes JRaft's {@link Node} to code outside the server through a proxy that remains
 * valid when the server restarts.
 */
public final class NodeHandle {

	/**
	 * The methods that the proxy rejects, because they would bypass the server's write
	 * path or lifecycle management.
	 */
	private static final Set<String> FORBIDDEN_METHODS = Set.of("apply", "init", "shutdown", "join");

	private NodeHandle() {
	}

	/**
	 * Returns a proxy that delegates to the current node. Calls on the proxy throw an
	 * {@link IllegalStateException} while the server is not running.
	 */
	public static Node to(Supplier<@Nullable Node> node) {
		InvocationHandler handler = (proxy, method, arguments) -> {
			if (method.getDeclaringClass() == Object.class) {
				return switch (method.getName()) {
					case "equals" -> proxy == arguments[0];
					case "hashCode" -> System.identityHashCode(proxy);
					default -> "handle to " + node.get();
				};
			}
			if (FORBIDDEN_METHODS.contains(method.getName())) {
				throw new UnsupportedOperationException(
						("Node.%s must not be called directly, because it would bypass the cluster server. Use "
								+ "ClusterMetadataTemplate to write data. The server starts and stops with the application.")
							.formatted(method.getName()));
			}
			Node present = node.get();
			if (present == null) {
				throw new IllegalStateException("The JRaft node is not available because this server is not running");
			}
			try {
				return method.invoke(present, arguments);
			}
			catch (InvocationTargetException ex) {
				throw ex.getCause();
			}
		};
		return (Node) Proxy.newProxyInstance(NodeHandle.class.getClassLoader(), new Class<?>[] { Node.class }, handler);
	}

}
