package io.submarine.cluster.autoconfigure;

import java.util.List;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.metadata.AsyncClusterMetadataOperations;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.MetadataList;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
@InBothModes
class ReadsInBothModesTests {

	private static final int ROUNDS = 40;

	@RegisterExtension
	final Instances instances = new Instances();

	@Test
	void serversAndClientsReadTheLatestDataWithoutAppendingToTheLog() {
		Cluster server = this.instances.start().getBean(Cluster.class);
		Cluster client = this.instances.start().getBean(Cluster.class);
		List.of(1, 2, 3).forEach((number) -> server.metadata().put("n/" + number, number));
		for (Cluster reader : List.of(client, server)) {
			long before = server.view().appliedIndex();
			assertThat(before).isPositive();
			for (int i = 0; i < ROUNDS; i++) {
				read(reader.metadata());
			}
			// Heartbeats and lease renewals append a few log entries in the meantime.
			assertThat(server.view().appliedIndex() - before).isLessThan(ROUNDS);
			var write = reader.metadata().async().increment("counter");
			assertThat(reader.metadata().commit(Transaction.create().thenGet("counter")).entry("counter", Long.class))
				.map(MetadataEntry::value)
				.contains(write.join());
		}
	}

	private static void read(ClusterMetadataOperations metadata) {
		AsyncClusterMetadataOperations async = metadata.async();
		List<String> keys = List.of("n/3", "n/4", "n/1");
		assertThat(metadata.getAll(keys, Integer.class).values()).containsExactly(1, 3);
		assertThat(async.getAll(keys, Integer.class).join().values()).containsExactly(1, 3);
		assertThat(metadata.count("n/")).isEqualTo(3);
		assertThat(async.count("n/2").join()).isOne();
		assertThat(metadata.listKeys("n/").keys()).containsExactly("n/1", "n/2", "n/3");
		assertThat(async.listKeys("n/", ReadOptions.descending()).join().keys()).containsExactly("n/3", "n/2", "n/1");
		MetadataList<Integer> page = metadata.list("n/", Integer.class, ReadOptions.descending(), ReadOptions.limit(2));
		assertThat(page.values()).containsExactly(3, 2);
		ReadOptions next = ReadOptions.after(page.lastKey().orElseThrow());
		assertThat(async.list("n/", Integer.class, ReadOptions.descending(), next).join().values()).containsExactly(1);
		assertThat(metadata.commit(Transaction.when("n/1").isPresent().thenGet("n/2")).entry("n/2", Integer.class))
			.map(MetadataEntry::value)
			.contains(2);
	}

}
