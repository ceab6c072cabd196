package io.submarine.cluster.metadata;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static io.submarine.cluster.metadata.ReadOptions.after;
import static io.submarine.cluster.metadata.ReadOptions.descending;
import static io.submarine.cluster.metadata.ReadOptions.limit;
import static io.submarine.cluster.metadata.ReadOptions.skipUnreadable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests {@code getAll}, {@code count}, {@code listKeys} and descending lists. */
class RangeReadTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void allReadsOfAPrefixSelectTheSameKeysAsList() {
		String highest = String.valueOf(Character.MAX_VALUE);
		List.of("A", "_a", "_clusters", "a", "a/1", "a/10", "a/2", "a/" + highest, "a/" + highest + "z", "a0", "b")
			.forEach((key) -> this.metadata.put(key, 1));
		this.client
			.apply(Command.newBuilder().setReservedKeys(true).setPut(Put.newBuilder().setKey(Keys.JOBS + "x")).build());
		assertThat(this.metadata.count("_cluster/")).isOne();
		assertThat(this.metadata.count("")).isEqualTo(11);
		for (String prefix : List.of("", "_", "_cluste", "_cluster", "_cluster/", "a", "a/", "a/1", "b", "c", "0")) {
			List<String> keys = new ArrayList<>(keys(this.metadata.list(prefix, byte[].class)));
			assertThat(this.metadata.count(prefix)).as(prefix).isEqualTo(keys.size());
			assertThat(this.metadata.listKeys(prefix).keys()).isEqualTo(keys);
			assertThat(pagesOfKeys(prefix, limit(2))).isEqualTo(keys);
			Collections.reverse(keys);
			assertThat(pagesOfKeys(prefix, descending())).isEqualTo(keys);
			assertThat(keys(this.metadata.list(prefix, byte[].class, descending()))).isEqualTo(keys);
			assertThat(keys(this.metadata.list(prefix, byte[].class, descending(), limit(99)))).isEqualTo(keys);
		}
		assertThat(this.metadata.listKeys("a/1", descending(), after("z")).keys()).containsExactly("a/10", "a/1");
		assertThat(this.metadata.listKeys("a/1", descending(), after("a")).keys()).isEmpty();
	}

	@Test
	void descendingPagesContinueAfterReadableAndUnreadableEntries() {
		IntStream.rangeClosed(1, 7)
			.forEach((i) -> this.metadata.put("n/" + i, (i == 3 || i == 4) ? "text" : (Object) i));
		List<String> pages = new ArrayList<>();
		String last = "";
		for (int i = 0; i < 4; i++) {
			MetadataList<Integer> page = this.metadata.list("n/", Integer.class, descending(), limit(2), after(last),
					skipUnreadable());
			last = page.lastKey().orElseThrow();
			pages.add(page.values() + " " + last + " " + page.more());
		}
		assertThat(pages).containsExactly("[7, 6] n/6 true", "[5] n/4 true", "[2] n/2 true", "[1] n/1 false");
	}

	@Test
	void getAllReturnsEachExistingEntryOnceFromOneQuery() {
		MetadataEntry<Integer> a = this.metadata.put("a", 1);
		MetadataEntry<Integer> b = this.metadata.put("b", 2);
		MetadataList<Integer> found = this.metadata.getAll(List.of("b", "none", "a", "b"), Integer.class);
		assertThat(found.entries()).containsExactly(a, b);
		assertThat(found.revision()).isEqualTo(b.modRevision());
		assertThat(this.client.queries()).hasSize(1);
		assertThat(this.metadata.getAll(List.of(), Integer.class).entries()).isEmpty();
	}

	@Test
	void invalidArgumentsAreRejectedWithoutAQuery() {
		assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> this.metadata.getAll(numbered(257), Integer.class))
			.withMessageContaining("257 keys exceed the limit of 256");
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> this.metadata.getAll(List.of("a//b"), Integer.class));
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.metadata.count("/"));
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.metadata.listKeys("/"));
		assertThatIllegalArgumentException().isThrownBy(() -> this.metadata.count("a", limit(1)));
		assertThatIllegalArgumentException()
			.isThrownBy(() -> this.metadata.getAll(List.of("a"), Integer.class, after("a")));
		assertThat(this.client.queries()).isEmpty();
	}

	@Test
	void largeValuesCountTowardTheLimitOfGetAllButNotOfListKeys() {
		List<String> keys = numbered(256);
		keys.subList(0, 150).forEach((key) -> this.metadata.put(key, new byte[60_000]));
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> this.metadata.getAll(keys, byte[].class))
			.withMessageContaining("exceeds the limit of 8388608 bytes");
		assertThat(this.metadata.listKeys("n/").keys()).hasSize(150);
	}

	@Test
	void unpagedListOfKeysFailsBeyondItsLimit() {
		numbered(10_000)
			.forEach((key) -> this.client.apply(Command.newBuilder().setPut(Put.newBuilder().setKey(key)).build()));
		assertThat(this.metadata.listKeys("n/").keys()).hasSize(10_000);
		this.metadata.put("n/more", 1);
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> this.metadata.listKeys("n/"))
			.withMessageContaining("limit of 10000 keys");
		assertThat(this.metadata.listKeys("n/", after("n/")).keys()).hasSize(1_000);
		assertThat(this.metadata.count("n/")).isEqualTo(10_001);
	}

	private List<String> pagesOfKeys(String prefix, ReadOptions option) {
		MetadataKeys page = this.metadata.listKeys(prefix, option, limit(2));
		List<String> keys = new ArrayList<>(page.keys());
		while (page.more()) {
			page = this.metadata.listKeys(prefix, option, limit(2), after(page.lastKey().orElseThrow()));
			keys.addAll(page.keys());
		}
		return keys;
	}

	private static List<String> keys(MetadataList<?> list) {
		return list.entries().stream().map(MetadataEntry::key).toList();
	}

	private static List<String> numbered(int count) {
		return IntStream.range(0, count).mapToObj((i) -> "n/" + i).toList();
	}

}
