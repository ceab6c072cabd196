package io.submarine.cluster.integration.browser;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;

@EnabledIf(value = "io.submarine.cluster.integration.browser.Chromium#isThereOrMustBe",
		disabledReason = "needs chromium and chromedriver, of Debian's packages chromium and chromium-driver")
class ConsoleOverviewTests {

	@Test
	void overviewShowsQuotasAndListsUnsharedStateOnceASecondInstanceJoins(@TempDir Path directory) {
		String address = "submarine.server.addr=127.0.0.1:" + FreePorts.next();
		try (ConsoleApplication server = new ConsoleApplication(directory, true,
				List.of(ConsoleApplication.Open.class, Login.class), address);
				Chromium chromium = new Chromium();
				ConsoleWindow window = new ConsoleWindow(chromium)) {
			window.open(server.url("/actuator/cluster"));
			window.awaitText("[aria-label=Quotas]", "Sessions of authenticated users");
			assertThat(window.find(".verdict").getText()).doesNotContain("quota");
			assertThat(window.count("[aria-label='Local state'][hidden]")).isOne();
			try (ConsoleApplication client = new ConsoleApplication(directory.resolve("client"), true,
					List.of(ConsoleApplication.Open.class), address, "submarine.cluster.role=client")) {
				window.awaitText("[aria-label='Local state']", "http-sessions", "spring-boot-session",
						"may be incomplete");
				window.awaitText(".summary.warn .verdict", "some state is not shared");
				assertThat(window.count(".view > [aria-label='Local state']:first-child")).isOne();
				window.takeScreenshot("local-state");
				try (ClusterLock lock = client.cluster().locks().acquire("held")) {
					String name = URI.create(client.url("")).getAuthority();
					window.awaitText("[aria-label=Members]", name);
					window.awaitText("[aria-label=Locks]", Long.toString(lock.token()), name);
				}
				window.open(client.url("/actuator/cluster"));
				window.awaitText("[aria-label='Local state']", "http-sessions");
			}
		}
	}

	@Test
	void bannerWarnsBeforeAQuotaIsFull(@TempDir Path directory) {
		try (ConsoleApplication server = new ConsoleApplication(directory, true,
				List.of(ConsoleApplication.Open.class, Login.class),
				"submarine.server.addr=127.0.0.1:" + FreePorts.next(), "submarine.cluster.sessions.max-size=1MB");
				Chromium chromium = new Chromium();
				ConsoleWindow window = new ConsoleWindow(chromium)) {
			window.open(server.url("/actuator/cluster"));
			window.awaitText(".summary.warn .verdict", "a quota is running out", "Sessions of authenticated users",
					"85% full", "submarine.cluster.sessions.max-size");
		}
	}

	@Test
	void overviewAndBannerShowACrashAfterTheMemberHasBeenRemoved(@TempDir Path directory) {
		try (ConsoleApplication server = new ConsoleApplication(directory,
				List.of(ConsoleApplication.Open.class, LongJobName.class));
				Chromium chromium = new Chromium();
				ConsoleWindow window = new ConsoleWindow(chromium)) {
			window.open(server.url("/actuator/cluster"));
			window.awaitText("[aria-label=Jobs]", "sendRemindersForOverdueApplications");
			assertThat(window.count("[aria-label^=Crashes][hidden]")).isOne();
			registerWithoutHeartbeats((ClusterClient) ReflectionTestUtils.getField(server.cluster(), "client"),
					"10.0.0.7:6060");
			window.awaitText("[aria-label^=Crashes]", "Instance lost", "Detected", "10.0.0.7:8080", "shop-7");
			window.awaitText(".summary.warn .verdict", "a failure occurred recently", "1 lost instance");
			window.takeScreenshot("incidents");
			window.open("about:blank");
			window.open(server.url("/actuator/cluster#view=changes"));
			window.awaitText("[aria-label=Changes]", "Lost", "Member: 10.0.0.7:8080");
		}
	}

	private static void registerWithoutHeartbeats(ClusterClient client, String address) {
		Duration timeout = Duration.ofSeconds(30);
		Command.Builder command = Command.newBuilder().setReservedKeys(true);
		long lease = client
			.write("grant", command.setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(3_000)).build(), timeout)
			.join()
			.getLease()
			.getId();
		client.write("register",
				command
					.setPut(Put.newBuilder()
						.setKey(MemberKeys.SERVERS + address)
						.setValue(ByteString
							.copyFromUtf8("{\"NODE_NAME\":\"shop-7\",\"WEB_URI\":\"http://10.0.0.7:8080\"}"))
						.setLeaseId(lease))
					.build(),
				timeout)
			.join();
	}

	@EnableScheduling
	static class LongJobName {

		@Scheduled(cron = "0 0 2 * * *", scheduler = "clusterScheduler")
		void sendRemindersForOverdueApplications() {
		}

	}

	static class Login {

		@Bean
		ApplicationRunner storeSessions(Cluster cluster) {
			ByteString value = ByteString.copyFrom(new byte[59_050]);
			return (arguments) -> {
				TransientEntries entries = ((ClusterInstance) cluster).transientEntries();
				for (int i = 0; i < 15; i++) {
					String key = Keys.HTTP_SESSIONS + "shop/" + i;
					Transaction put = Transaction.newBuilder()
						.addSuccess(TransientEntries.put(key, value, Quota.SESSIONS, Duration.ofHours(1)))
						.build();
					entries.commit("login", Quota.SESSIONS, put, Duration.ofSeconds(30)).join();
				}
			};
		}

	}

}
