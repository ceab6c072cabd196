package io.submarine.cluster.metadata;

import java.time.Duration;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class MetadataOptionsTests {

	@Test
	void outOfRangeOptionValuesAreRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> WriteOptions.ifVersion(-1)).withMessageContaining("-1");
		assertThatIllegalArgumentException().isThrownBy(() -> WriteOptions.ifRevision(0)).withMessageContaining("0");
		assertThatIllegalArgumentException().isThrownBy(() -> WriteOptions.lease(0)).withMessageContaining("0");
		assertThatIllegalArgumentException().isThrownBy(() -> WriteOptions.expireAfter(Duration.ZERO));
		assertThatIllegalArgumentException().isThrownBy(() -> WriteOptions.expireAfter(Duration.ofDays(4_000)));
		assertThatIllegalArgumentException().isThrownBy(() -> ReadOptions.notBefore(-1)).withMessageContaining("-1");
		assertThatIllegalArgumentException().isThrownBy(() -> ReadOptions.maxStaleness(Duration.ZERO));
		assertThatIllegalArgumentException().isThrownBy(() -> ReadOptions.limit(0));
		assertThatIllegalArgumentException().isThrownBy(() -> ReadOptions.limit(1_001));
		assertThatIllegalArgumentException().isThrownBy(() -> WatchOptions.after(-1)).withMessageContaining("-1");
		assertThatIllegalArgumentException().isThrownBy(() -> Transaction.when("a").hasVersion(-1));
	}

	@Test
	void combinedOptionsKeepAllSettingsAndAreComparedByValue() {
		ReadOptions read = ReadOptions.of(ReadOptions.notBefore(5), ReadOptions.limit(3), ReadOptions.after("a"));
		assertThat(read.local).isTrue();
		assertThat(read.minRevision).isEqualTo(5);
		assertThat(read.limit).isEqualTo(3);
		assertThat(read.after).isEqualTo("a");
		WriteOptions write = WriteOptions.of(WriteOptions.ifVersion(3), WriteOptions.lease(7));
		assertThat(write).hasToString("WriteOptions[version 3, Life[kind=LEASE, number=7]]")
			.isEqualTo(WriteOptions.of(WriteOptions.lease(7), WriteOptions.ifVersion(3)))
			.hasSameHashCodeAs(WriteOptions.of(WriteOptions.lease(7), WriteOptions.ifVersion(3)))
			.isNotEqualTo(WriteOptions.ifVersion(3));
		assertThat(ReadOptions.local()).isEqualTo(ReadOptions.local()).isNotEqualTo(ReadOptions.notBefore(1));
		assertThat(WatchOptions.after(3)).isEqualTo(WatchOptions.after(3)).isNotEqualTo(WatchOptions.fromNow());
	}

	@Test
	void conflictingOptionsAreRejected() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> WriteOptions.of(WriteOptions.ifAbsent(), WriteOptions.ifVersion(1)))
			.withMessageContaining("no entry")
			.withMessageContaining("version 1");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> WriteOptions.of(WriteOptions.lease(1), WriteOptions.keepExpiry()));
		assertThatIllegalArgumentException()
			.isThrownBy(() -> WatchOptions.of(WatchOptions.fromNow(), WatchOptions.after(1)));
		assertThatIllegalArgumentException()
			.isThrownBy(() -> Transaction.create().thenPut("a", 1, WriteOptions.ifAbsent()));
	}

}
