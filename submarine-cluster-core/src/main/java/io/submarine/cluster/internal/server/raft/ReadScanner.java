package io.submarine.cluster.internal.server.raft;

import java.lang.reflect.Field;
import java.util.concurrent.ExecutorService;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReadOnlyServiceImpl;
import org.slf4j.Logger;

import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Stops the thread with which JRaft looks for reads that can be completed, several times
 * per second. Only {@code Node.readIndex} creates such reads, which neither the library
 * nor an application calls. JRaft has no option for this.
 */
final class ReadScanner {

	private static final Logger logger = Loggers.get(ReadScanner.class);

	private ReadScanner() {
	}

	/**
	 * Stops the scanner of a started node.
	 */
	static void stop(NodeImpl node) {
		try {
			Object reads = read(NodeImpl.class, "readOnlyService", node);
			((ExecutorService) read(ReadOnlyServiceImpl.class, "scheduledExecutorService", reads)).shutdown();
		}
		catch (ReflectiveOperationException | RuntimeException ex) {
			logger.info("Cannot access the internals of this JRaft version to stop its read scanner. "
					+ "An idle server uses slightly more CPU time. Cause: {}", ex.toString());
		}
	}

	private static Object read(Class<?> type, String name, Object owner) throws ReflectiveOperationException {
		Field field = type.getDeclaredField(name);
		field.setAccessible(true);
		return field.get(owner);
	}

}
