package io.submarine.cluster.internal.server.replicated;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests more watches than a connection has streams.
 */
@Tag("server")
class ManyWatchesTests {

	@AutoClose
	private final TestCluster cluster = new TestCluster();

	@Test
	void eachInstanceServesAllItsWatchesFromOneStream() {
		this.cluster.bootstrap("a");
		JRaftClusterServer server = this.cluster.server('a');
		ClusterMetadataTemplate remote = MetadataTemplates.of(this.cluster.newClient("client"));
		ClusterMetadataTemplate local = MetadataTemplates.of(this.cluster.newClientIn(server));
		List<String> keys = IntStream.range(0, 300).mapToObj((i) -> "k/" + i).toList();
		Queue<String> seenRemotely = new ConcurrentLinkedQueue<>();
		Queue<String> seenLocally = new ConcurrentLinkedQueue<>();
		for (String key : keys) {
			remote.watchKey(key, Integer.class, (change) -> seenRemotely.add(change.key()));
			local.watchKey(key, Integer.class, (change) -> seenLocally.add(change.key()));
		}
		keys.forEach((key) -> local.put(key, 1));
		TestCluster.eventually().untilAsserted(() -> {
			assertThat(seenRemotely).hasSameSizeAs(keys).containsAll(keys);
			assertThat(seenLocally).hasSameSizeAs(keys).containsAll(keys);
			assertThat(server.stats().feed().readers()).isEqualTo(2);
		});
	}

}
