package io.submarine.cluster.internal.server.raft;

import java.lang.reflect.Field;
import java.util.concurrent.ExecutorService;
import java.util.function.LongConsumer;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReadOnlyServiceImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Stops the thread with which JRaft looks for reads that can be completed, several times
 * per second. Only applications that call {@code Node.readIndex} create such reads, and
 * JRaft also completes them whenever it applies a log entry. The scan is therefore only a
 * fallback, which the server runs together with its other periodic tasks. JRaft has no
 * option for this.
 */
final class ReadScanner {

	private static final Logger logger = Loggers.get(ReadScanner.class);

	private ReadScanner() {
	}

	/**
	 * Stops the scanner of a started node.
	 * @return the scan, which takes the last applied log index, or {@code null} if JRaft
	 * keeps scanning
	 */
	static @Nullable LongConsumer takeOver(NodeImpl node) {
		try {
			ReadOnlyServiceImpl reads = (ReadOnlyServiceImpl) read(NodeImpl.class, "readOnlyService", node);
			((ExecutorService) read(ReadOnlyServiceImpl.class, "scheduledExecutorService", reads)).shutdown();
			return reads::onApplied;
		}
		catch (ReflectiveOperationException | RuntimeException ex) {
			logger.info("Cannot access the internals of this JRaft version to stop its read scanner. "
					+ "An idle server uses slightly more CPU time. Cause: {}", ex.toString());
			return null;
		}
	}

	private static Object read(Class<?> type, String name, Object owner) throws ReflectiveOperationException {
		Field field = type.getDeclaredField(name);
		field.setAccessible(true);
		return field.get(owner);
	}

}
