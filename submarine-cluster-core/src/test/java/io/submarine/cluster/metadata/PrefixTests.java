package io.submarine.cluster.metadata;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class PrefixTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void listAndWatchMatchTheBeginningOfAKey() {
		List.of("a", "a:1", "a:2", "ab").forEach((key) -> this.metadata.put(key, key));
		assertThat(this.metadata.list("a:", String.class).values()).containsExactly("a:1", "a:2");
		assertThat(this.metadata.async().list("a:", String.class, ReadOptions.after("a:1")).join().values())
			.containsExactly("a:2");
		List<String> keys = new CopyOnWriteArrayList<>();
		try (Watch watch = this.metadata.watch("a:", String.class, (change) -> keys.add(change.key()))) {
			long last = this.metadata.put("a:3", "new").modRevision();
			await().until(() -> watch.revision() == last);
		}
		assertThat(keys).containsExactly("a:1", "a:2", "a:3");
	}

	@Test
	void operationsOnASingleKeyIgnoreLongerKeys() {
		this.metadata.put("a:10", 1);
		assertThat(this.metadata.delete("a:1")).isFalse();
		assertThat(this.metadata.get("a:1", Integer.class)).isEmpty();
		List<String> keys = new CopyOnWriteArrayList<>();
		try (Watch watch = this.metadata.async()
			.watchKey("a:1", Integer.class, (change) -> keys.add(change.key()))
			.join()) {
			assertThat(this.metadata.delete("a:10")).isTrue();
			long last = this.metadata.put("a:1", 2).modRevision();
			await().until(() -> watch.revision() == last);
		}
		assertThat(keys).containsExactly("a:1");
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> this.metadata.watchKey("a/", Integer.class, (change) -> keys.add(change.key())));
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "_", "_clus" })
	void reservedKeysAreHiddenUnlessThePrefixIsInTheReservedNamespace(String prefix) {
		this.client.apply(
				Command.newBuilder().setReservedKeys(true).setPut(Put.newBuilder().setKey("_cluster/jobs/a")).build());
		long last = this.metadata.put("_clusters", 1).modRevision();
		assertThat(this.metadata.list(prefix, byte[].class).entries()).extracting(MetadataEntry::key)
			.containsExactly("_clusters");
		assertThat(this.metadata.list("_cluster/j", byte[].class).entries()).hasSize(1);
		List<String> keys = new CopyOnWriteArrayList<>();
		try (Watch watch = this.metadata.watch(prefix, byte[].class, (change) -> keys.add(change.key()),
				WatchOptions.after(0))) {
			await().until(() -> watch.revision() == last);
		}
		assertThat(keys).containsExactly("_clusters");
	}

}
