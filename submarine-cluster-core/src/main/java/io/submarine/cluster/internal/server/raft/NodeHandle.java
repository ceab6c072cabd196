package io.submarine.cluster.internal.server.raft;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.Node;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's node for code outside the server. Remains valid when the server stops and
 * starts again.
 */
public final class NodeHandle {

	/** Methods that would bypass the server. */
	private static final Set<String> REFUSED = Set.of("apply", "init", "shutdown", "join");

	private NodeHandle() {
	}

	/** A handle that forwards to the present node, and throws while there is none. */
	public static Node to(Supplier<@Nullable Node> node) {
		InvocationHandler handler = (proxy, method, arguments) -> {
			if (method.getDeclaringClass() == Object.class) {
				return switch (method.getName()) {
					case "equals" -> proxy == arguments[0];
					case "hashCode" -> System.identityHashCode(proxy);
					default -> "handle to " + node.get();
				};
			}
			if (REFUSED.contains(method.getName())) {
				throw new UnsupportedOperationException(
						"Node.%s may not be called here: write with the metadata template, start and stop with ClusterServer"
							.formatted(method.getName()));
			}
			Node present = node.get();
			if (present == null) {
				throw new IllegalStateException("this server is not running, so it has no Raft node");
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
