package io.submarine.cluster.internal.server.sql;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Estimates the size of parts of the log from the rows that this instance has applied.
 * This class is thread-safe.
 */
final class LogSize {

	/** The columns, the index entry and the row header, roughly. */
	private static final int ROW_OVERHEAD = 128;

	private static final long SAMPLE_BYTES = 64 * 1024;

	/** The total size up to some of the rows, by index. */
	@GuardedBy("this")
	private final NavigableMap<Long, Long> samples = new TreeMap<>();

	@GuardedBy("this")
	private long total;

	@GuardedBy("this")
	private long sampled;

	LogSize(long firstIndex) {
		this.samples.put(firstIndex, 0L);
	}

	synchronized void applied(AppliedRow row) {
		this.total += ROW_OVERHEAD + row.content().getSerializedSize();
		if (this.total - this.sampled >= SAMPLE_BYTES) {
			this.sampled = this.total;
			this.samples.put(row.index(), this.total);
		}
	}

	/** Rows that this instance has never applied count only with their overhead. */
	synchronized long bytesAfter(long index) {
		Map.Entry<Long, Long> sample = this.samples.floorEntry(index);
		return (sample != null) ? this.total - sample.getValue()
				: this.total + ROW_OVERHEAD * (this.samples.firstKey() - index);
	}

	synchronized void forgetBelow(long index) {
		Long kept = this.samples.floorKey(index);
		if (kept != null) {
			this.samples.headMap(kept).clear();
		}
	}

}
