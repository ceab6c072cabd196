package io.submarine.cluster.internal.integration.ratelimit;

import java.nio.ByteBuffer;
import java.time.Duration;

import com.google.protobuf.ByteString;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.BucketState;
import io.github.bucket4j.MathType;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.github.bucket4j.distributed.remote.RemoteStat;
import io.github.bucket4j.distributed.versioning.Versions;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.GetResult;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

class BucketReaderTests {

	private final BucketConfiguration limits = BucketConfiguration.builder()
		.addLimit((limit) -> limit.capacity(1_000_000).refillGreedy(1_000_000, Duration.ofDays(1)).id("daily"))
		.addLimit((limit) -> limit.capacity(10).refillIntervally(10, Duration.ofSeconds(1)))
		.build();

	private final byte[] bytes = write(
			new RemoteBucketState(BucketState.createInitialState(this.limits, MathType.INTEGER_64_BITS, 1),
					new RemoteStat(1_000_000), 1_000_000L));

	@Test
	void bucketStateSerializedByBucket4jIsReadBackUnchanged() {
		assertThat(write(BucketReader.read(this.bytes))).isEqualTo(this.bytes);
	}

	@Test
	void forgedLengthFieldDoesNotCauseAnOutOfMemoryError() {
		for (int offset = 0; offset <= this.bytes.length - Integer.BYTES; offset++) {
			byte[] forged = this.bytes.clone();
			ByteBuffer.wrap(forged).putInt(offset, Integer.MAX_VALUE);
			GetResult found = GetResult.newBuilder()
				.setEntry(Entry.newBuilder().setValue(ByteString.copyFrom(forged)))
				.build();
			Throwable failure = catchThrowable(() -> new StoredBucket(found, false, 1));
			assertThat(failure instanceof Error).as("%s at offset %s", failure, offset).isFalse();
		}
	}

	private static byte[] write(RemoteBucketState state) {
		return new MutableBucketEntry(state).getStateBytes(Versions.getLatest());
	}

}
