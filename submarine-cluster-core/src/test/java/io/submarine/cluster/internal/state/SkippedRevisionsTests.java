package io.submarine.cluster.internal.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FeedRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Compares a change feed whose revisions follow the clock with a plain list of batches.
 */
class SkippedRevisionsTests {

	private static final FeedRequest ALL = FeedRequest.newBuilder().addPrefixes("").build();

	private final List<List<Long>> batches = new ArrayList<>();

	private long trimmedTo;

	private long last;

	// The largest limit retains enough items for blocks to be packed.
	@ParameterizedTest(name = "seed {0}, at most {1} items")
	@CsvSource({ "1, 1", "2, 10", "3, 130", "4, 1500" })
	void changeFeedMatchesAListOfBatches(long seed, int maxItems) {
		Random random = new Random(seed);
		ClusterState state = ClusterState.empty("test",
				DefaultLimits.limits().toBuilder().setFeedMaxItems(maxItems).build());
		long time = 0;
		for (int row = 1; row <= 500; row++) {
			time += random.nextBoolean() ? 0 : random.nextInt(3_000);
			List<String> keys = IntStream.range(0, random.nextInt(12)).mapToObj((key) -> "k" + key).toList();
			state = ClusterStateMachine.applyRow(state, row, time, List.of(), List.of(Commands.putAll(keys, "v")))
				.state();
			append(keys.size(), time, maxItems);
			if (random.nextInt(40) == 0) {
				ClusterState loaded = Snapshots.reloaded(state);
				assertThat(Snapshots.of(loaded)).isEqualTo(Snapshots.of(state));
				state = loaded;
			}
			compare(state, random);
		}
	}

	private void append(int count, long time, int maxItems) {
		List<Long> batch = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			this.last = Math.max(this.last + 1, time * 1000);
			batch.add(this.last);
		}
		if (count > 0) {
			this.batches.add(batch);
		}
		while (this.batches.size() > 1 && this.batches.stream().mapToInt(List::size).sum() > maxItems) {
			List<Long> oldest = this.batches.remove(0);
			this.trimmedTo = oldest.get(oldest.size() - 1);
		}
	}

	private void compare(ClusterState state, Random random) {
		List<Long> retained = this.batches.stream().flatMap(List::stream).toList();
		assertThat(state.revision()).isEqualTo(this.last);
		assertThat(state.feedSize()).isEqualTo(retained.size());
		if (retained.isEmpty()) {
			return;
		}
		int chosen = random.nextInt(retained.size());
		assertThat(state.feedFirstRevision()).isEqualTo(retained.get(0));
		assertThat(state.feedRevisionOfLast(retained.size() - chosen)).isEqualTo(retained.get(chosen));
		long near = retained.get(chosen);
		for (long revision : List.of(near - 1, near, near + 1, this.trimmedTo, this.trimmedTo + 1, this.last + 1)) {
			assertThat(state.lacksRevision(revision))
				.isEqualTo(revision > this.trimmedTo && !retained.contains(revision));
			if (revision >= this.trimmedTo) {
				assertThat(state.changesAfter(revision))
					.isEqualTo(retained.stream().filter((other) -> other > revision).count());
			}
			if (revision > 0 && revision <= this.last + 1) {
				compareRead(state, revision, 1 + random.nextInt(30));
			}
		}
	}

	private void compareRead(ClusterState state, long from, int limit) {
		List<Long> expected = new ArrayList<>();
		for (List<Long> batch : this.batches) {
			List<Long> unread = batch.stream().filter((revision) -> revision >= from).toList();
			if (!expected.isEmpty() && expected.size() + unread.size() > limit) {
				break;
			}
			expected.addAll(unread);
		}
		FeedChunk chunk = state.feed(ALL, from, limit, Long.MAX_VALUE);
		assertThat(chunk.getItemsList().stream().map(FeedItem::getRevision).toList()).isEqualTo(expected);
		assertThat(chunk.getReadTo()).isEqualTo(expected.isEmpty() ? this.last : expected.get(expected.size() - 1));
		assertThat(chunk.getGap().getToRevision()).isEqualTo((from <= this.trimmedTo) ? this.trimmedTo : 0);
	}

}
