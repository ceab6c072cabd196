package io.submarine.cluster.metadata;

import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.protocol.Increment;
import io.submarine.cluster.internal.protocol.IncrementResult;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

import org.springframework.core.ParameterizedTypeReference;

/**
 * Warns about increments that succeed but probably do not have the intended effect. Each
 * warning is logged only once, because counters are incremented at a high rate.
 */
final class CounterWarnings {

	private static final Logger logger = Loggers.get(ClusterMetadataOperations.class);

	private final AtomicBoolean serializerChecked = new AtomicBoolean();

	private final AtomicBoolean expiryReported = new AtomicBoolean();

	void check(Increment increment, IncrementResult result, ValueCodec codec) {
		String key = increment.getKey();
		if (this.serializerChecked.compareAndSet(false, true) && !isReadable(key, result.getValue(), codec)) {
			logger.warn("The counter '{}' is stored as decimal text, which the application's MetadataSerializer does "
					+ "not read correctly. The result of increment is correct, but reading a counter as a number "
					+ "fails or returns a wrong value. Read counters as byte[] and parse the text.", key);
		}
		if (increment.getTtlMillis() != 0 && result.getPut().getExpiresAtWallMillis() == 0
				&& this.expiryReported.compareAndSet(false, true)) {
			logger.warn("The counter '{}' will not expire after {} ms, because increment sets a time to live only when "
					+ "it creates the entry, and the entry already exists without one. Delete the entry to reset "
					+ "the counter. This warning is not repeated for other counters.", key, increment.getTtlMillis());
		}
	}

	private static boolean isReadable(String key, long value, ValueCodec codec) {
		try {
			return codec.read(key, ByteString.copyFromUtf8(Long.toString(value)),
					ParameterizedTypeReference.<Long>forType(Long.class)) == value;
		}
		catch (ReadFailedException ex) {
			return false;
		}
	}

}
