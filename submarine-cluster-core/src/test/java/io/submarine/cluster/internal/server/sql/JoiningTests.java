package io.submarine.cluster.internal.server.sql;

import java.util.function.Consumer;

import org.junit.jupiter.api.Test;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.sqllog.RowId;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests which heaps may join a cluster, and that joining leaves the limits alone. */
class JoiningTests extends LogTestSupport {

	private static final long MB = 1 << 20;

	@Test
	void serverWithTooLittleHeapIsRefusedBeforeItAppendsARow() {
		start("production", heap(1024));
		RowId last = this.database.lastRow().id();
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> start("tool", heap(128)))
			.withMessageContainingAll("the heap of 128 MB is too small", "needs a heap of 1024 MB",
					"submarine.cluster.metadata.max-store-size=32MB", "submarine.cluster.feed.max-size=8MB");
		assertThat(this.database.lastRow().id()).isEqualTo(last);
	}

	@Test
	void slightlySmallerServerAndSmallClientJoinWithoutChangingALimit() {
		LogInstance first = start("a", heap(1024));
		Limits limits = state(first).limits();
		assertThat(limits.getMaxStoreBytes()).isEqualTo(256 * MB);
		start("b", heap(900));
		start("c", heap(128).andThen((options) -> options.client = true));
		advance(10);
		assertThat(state(first).limits()).isEqualTo(limits);
	}

	@Test
	void largeHeapMayJoinAClusterWithALimitAboveTheDefault() {
		LogInstance first = start("a", heap(4096).andThen(storeSize(1024)));
		start("b", heap(4096));
		advance(10);
		assertThat(state(first).limits().getMaxStoreBytes()).isEqualTo(1024 * MB);
	}

	@Test
	void configuredLimitLetsASmallerServerJoinAndAppliesWhenTheOthersHaveLeft() {
		LogInstance large = start("a", heap(1024));
		LogInstance small = start("b", heap(128).andThen(storeSize(32)));
		advance(10);
		assertThat(state(small).limits().getSessionsBytes()).isEqualTo(128 * MB);
		var _ = runtime(large).leave();
		await(1, () -> state(small).limits().getMaxStoreBytes() == 32 * MB);
		assertThat(state(small).limits().getSessionsBytes()).isEqualTo(16 * MB);
	}

	@Test
	void firstServerChoosesTheLimitsOfAClusterThatAClientHasCreated() {
		start("client", heap(1024).andThen((options) -> options.client = true));
		LogInstance server = start("a", heap(128));
		await(1, () -> state(server).limits().getMaxStoreBytes() == 32 * MB);
	}

	private static Consumer<LogInstance.Options> heap(long megabytes) {
		return (options) -> {
			options.heapBytes = megabytes * MB;
			options.limits = options.limits.toBuilder().clearMaxStoreBytes().clearFeedMaxBytes().build();
		};
	}

	private static Consumer<LogInstance.Options> storeSize(long megabytes) {
		return (options) -> options.limits = options.limits.toBuilder().setMaxStoreBytes(megabytes * MB).build();
	}

}
