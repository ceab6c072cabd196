package io.submarine.cluster.metadata;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Expire;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.metadata.MetadataChange.Kind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class EntryExpiryTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void everyOperationReportsTheExpirationAsASystemTime() {
		this.client.setTime(1_000, 500_000);
		MetadataEntry<Integer> stored = this.metadata.put("a", 1, WriteOptions.expireAfter(Duration.ofSeconds(5)));
		assertThat(stored.expiresAt()).isEqualTo(Instant.ofEpochMilli(505_000));
		this.client.setTime(2_000, 900_000);
		List<MetadataEntry<Integer>> entries = new ArrayList<>(this.metadata.list("a", Integer.class).entries());
		this.metadata.watchKey("a", Integer.class, (change) -> entries.add(change.entry())).close();
		entries.add(this.metadata.getEntry("a", Integer.class).orElseThrow());
		entries.add(this.metadata.update("a", Integer.class, (value) -> value));
		entries.add(this.metadata.update("a", Integer.class, (value) -> value + 1));
		entries.add(this.metadata.put("a", 3, WriteOptions.keepExpiry()));
		assertThat(entries).hasSize(6).allMatch((entry) -> entry.expiresAt().equals(stored.expiresAt()));
		assertThat(this.metadata.put("a", 4).expiresAt()).isNull();
	}

	@Test
	void laterWritesDoNotExtendATimeToLiveSetWithExpireAfterCreation() {
		WriteOptions window = WriteOptions.expireAfterCreation(Duration.ofSeconds(5));
		this.metadata.update("a", Integer.class, (value) -> 1, window);
		this.client.setTime(3_000, 3_000);
		this.metadata.update("a", Integer.class, (value) -> 2, window);
		this.metadata.submit("a", 3, window).join();
		this.metadata.commit(Transaction.create().thenPut("a", 4, window));
		this.metadata.increment("a", window);
		assertThat(this.metadata.put("a", 6, window).expiresAt()).isEqualTo(Instant.ofEpochMilli(6_000));
	}

	@Test
	void watchReportsWhyAnEntryWasRemoved() {
		long expiring = this.metadata.leases().grant(Duration.ofMinutes(1));
		long revoked = this.metadata.leases().grant(Duration.ofMinutes(1));
		this.metadata.put("a", 1, WriteOptions.expireAfter(Duration.ofSeconds(1)));
		this.metadata.put("b", 1, WriteOptions.expireAfter(Duration.ofSeconds(1)));
		this.metadata.put("c", 1, WriteOptions.lease(expiring));
		this.metadata.put("d", 1, WriteOptions.lease(revoked));
		List<MetadataChange<Integer>> changes = new CopyOnWriteArrayList<>();
		try (Watch watch = this.metadata.watch("", Integer.class, changes::add, WatchOptions.fromNow())) {
			this.metadata.delete("a");
			this.client.setTime(2_000, 2_000);
			this.client.apply(Command.newBuilder().setExpire(Expire.getDefaultInstance()).build());
			this.client.expire(expiring);
			this.metadata.leases().revoke(revoked);
			long last = this.metadata.put("e", "unreadable").modRevision();
			await().until(() -> watch.revision() == last);
		}
		assertThat(changes).extracting(MetadataChange::kind)
			.containsExactly(Kind.DELETED, Kind.EXPIRED, Kind.LEASE_EXPIRED, Kind.LEASE_REVOKED, Kind.PUT);
		assertThat(changes).filteredOn(MetadataChange::expired)
			.extracting(MetadataChange::key)
			.containsExactly("b", "c");
	}

}
