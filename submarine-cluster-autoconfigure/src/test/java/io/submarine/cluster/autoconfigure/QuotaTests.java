package io.submarine.cluster.autoconfigure;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.stats.QuotaUsage;
import io.submarine.cluster.internal.stats.ReplicaView;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests transient entries on a real server. */
@Tag("server")
class QuotaTests {

	private static final String KEY = Keys.HTTP_SESSIONS + "shop/1";

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	@TempDir
	private Path home;

	@Test
	void httpSessionsAreExcludedFromEntryListingsAndBackups() {
		server("a").run((context) -> {
			logIn(context);
			for (String prefix : List.of("", "_cluster/", "_cluster/transient", Keys.TRANSIENT, KEY)) {
				assertThat(replica(context).entries(prefix, "", 100, true).entries())
					.noneMatch((entry) -> Keys.isTransient(entry.key()));
			}
			assertThat(node(context).raftServer().openBackup(false).readAllBytes())
				.asString(StandardCharsets.ISO_8859_1)
				.doesNotContain("access-token", KEY);
			assertThat(replica(context).quotas()).extracting(QuotaUsage::entries).containsExactly(1, 0, 0, 0);
			assertThat(node(context).transientEntries().getLocal("read", KEY, TIMEOUT).get().getGet().hasEntry())
				.isTrue();
		});
	}

	@Test
	void loginCountsOnceAlthoughItHasAnIndexEntry() {
		server("a").run((context) -> {
			logIn(context);
			Transaction index = Transaction.newBuilder()
				.addSuccess(TransientEntries.put(Keys.PRINCIPALS + "shop/alice/1", ByteString.EMPTY, Quota.SESSIONS,
						Duration.ofHours(1)))
				.build();
			node(context).transientEntries().commit("index", Quota.SESSIONS, index, TIMEOUT).get();
			assertThat(replica(context).quotas()).extracting(QuotaUsage::entries).containsExactly(1, 0, 0, 0);
		});
	}

	@Test
	void httpSessionsSurviveAServerAddressChangeButNotARestore() {
		server("a").run(QuotaTests::logIn);
		server("a").run((context) -> assertThat(sessions(context)).hasSize(1));
		server("b").withPropertyValues("submarine.cluster.restore-from=" + this.home.resolve("a/submarine-server"))
			.run((context) -> assertThat(sessions(context)).isEmpty());
	}

	@Test
	void quotasReturnToTheirDefaultsWhenThePropertiesAreRemoved() {
		ApplicationContextRunner server = server("a")
			.withPropertyValues("submarine.cluster.metadata.max-store-size=1600000B");
		server.withPropertyValues("submarine.cluster.sessions.max-size=1000B",
				"submarine.cluster.sessions.anonymous-max-size=2000B", "submarine.cluster.rate-limits.max-size=3000B")
			.run((context) -> awaitSizes(context, 1_000L, 2_000L, 3_000L, 400_000L));
		server.run((context) -> awaitSizes(context, 800_000L, 800_000L, 200_000L, 400_000L));
	}

	private static void awaitSizes(ApplicationContext context, Long... sizes) {
		await().untilAsserted(
				() -> assertThat(replica(context).quotas()).extracting(QuotaUsage::maxBytes).containsExactly(sizes));
	}

	private static void logIn(ApplicationContext context) {
		Transaction put = Transaction.newBuilder()
			.addSuccess(TransientEntries.put(KEY, ByteString.copyFromUtf8("access-token"), Quota.SESSIONS,
					Duration.ofHours(1)))
			.build();
		node(context).transientEntries().commit("login", Quota.SESSIONS, put, TIMEOUT).join();
	}

	private static List<Entry> sessions(ApplicationContext context) {
		return node(context).transientEntries().list("list", Keys.HTTP_SESSIONS, TIMEOUT).join();
	}

	private static ReplicaView replica(ApplicationContext context) {
		return node(context).raftServer().replica().orElseThrow();
	}

	private static ClusterInstance node(ApplicationContext context) {
		return (ClusterInstance) context.getBean(Cluster.class);
	}

	private ApplicationContextRunner server(String directory) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.server.addr=127.0.0.1:" + FreePorts.next(),
					"submarine.cluster.data-dir=" + this.home.resolve(directory));
	}

}
