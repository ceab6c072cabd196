package io.submarine.cluster.ecosystem;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TimeMeter;
import org.junit.jupiter.api.Test;

import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that the example of the guide allows the stated number of requests. */
class SearchLimitTests implements TimeMeter {

	private final AtomicLong nanos = new AtomicLong();

	@Test
	void eachHourAllowsOneHundredRequests() {
		BucketConfiguration limit = (BucketConfiguration) ReflectionTestUtils.getField(SearchLimit.class, "LIMIT");
		Bucket bucket = Bucket.builder().withCustomTimePrecision(this).addLimit(limit.getBandwidths()[0]).build();
		long[] allowed = new long[2];
		for (int minute = 0; minute < 120; minute++) {
			this.nanos.set(Duration.ofMinutes(minute).toNanos());
			allowed[minute / 60] += bucket.tryConsumeAsMuchAsPossible();
		}
		assertThat(allowed).containsExactly(100, 100);
	}

	@Override
	public long currentTimeNanos() {
		return this.nanos.get();
	}

	@Override
	public boolean isWallClockBased() {
		return false;
	}

}
