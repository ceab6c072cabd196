package io.submarine.cluster.integration.browser;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Operates jobs through the consoles of a cluster of three servers. */
@EnabledIf(value = "io.submarine.cluster.integration.browser.Chromium#isThereOrMustBe",
		disabledReason = "needs chromium and chromedriver, of Debian's packages chromium and chromium-driver")
class ConsoleJobsTests {

	private static final CountDownLatch released = new CountDownLatch(1);

	private static final AtomicInteger imports = new AtomicInteger();

	private static final AtomicInteger refreshes = new AtomicInteger();

	private final List<ConsoleApplication> servers = new ArrayList<>();

	@AfterEach
	void stop() {
		released.countDown();
		this.servers.forEach(ConsoleApplication::close);
	}

	@Test
	void operatorRunsPausesAndResumesJobsFromAnyInstance(@TempDir Path directory) {
		List<Integer> ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
		String addresses = String.join(",", ports.stream().map((port) -> "127.0.0.1:" + port).toList());
		for (int port : ports) {
			this.servers.add(new ConsoleApplication(directory.resolve("server-" + port), this.servers.size() == 2,
					List.of(ConsoleApplication.Open.class, Work.class), ConsoleApplication.WRITABLE,
					ConsoleApplication.VALUES, "spring.application.name=shop", "submarine.server.addr=" + addresses,
					"submarine.cluster.self=127.0.0.1:" + port, "submarine.cluster.jobs.long-run-threshold=2s"));
		}
		try (Chromium chromium = new Chromium(); ConsoleWindow window = new ConsoleWindow(chromium)) {
			open(window, 0);
			operate(window, "importPrices", "Run now");
			window.awaitText(row("importPrices"), "Failed", "Manual", "The supplier responded with <b>503</b>");
			window.awaitText(".verdict", "Last run failed: shop/work.importPrices");
			window.takeScreenshot("job-failed");
			operate(window, "importPrices", "Run now");
			window.awaitText(row("importPrices"), "Succeeded", "Last failure");
			window.find(row("importPrices") + " [data-key=history] summary").click();
			window.awaitText(row("importPrices") + " [data-key=history]", "Succeeded", "Failed", "503");
			assertThat(imports).hasValue(2);
			window.takeScreenshot("job-history");

			open(window, 1);
			operate(window, "refreshStock", "Pause");
			window.awaitText(row("refreshStock"), "Paused", "Succeeded", "fixed delay 1 s");
			window.awaitText(".verdict", "Paused: shop/work.refreshStock");
			window.takeScreenshot("job-paused");
			int before = refreshes.get();
			operate(window, "pollMailbox", "Run now");
			window.awaitText(".verdict", "jobs need attention", "Long-running: shop/work.pollMailbox");
			assertThat(refreshes).hasValue(before);

			open(window, 2);
			operate(window, "refreshStock", "Resume");
			await().atMost(Duration.ofMinutes(1)).until(() -> refreshes.get() > before + 1);
			window.awaitText(row("pollMailbox"), "Long-running");
			window.takeScreenshot("job-hung");
			operate(window, "pollMailbox", "Stop");
			window.awaitGone(row("pollMailbox") + " [data-key=stop]");
			assertThat(window.find(row("pollMailbox")).getText()).doesNotContain("Long-running", "Succeeded");

			this.servers.get(0).cluster().drain(ChronoUnit.FOREVER.getDuration());
			window.click("nav", "Overview");
			window.awaitText("[aria-label=Servers] [data-key='127.0.0.1:%s']".formatted(ports.get(0)), "Draining",
					URI.create(this.servers.get(0).url("")).getAuthority());
			assertThat(window.count("[aria-label=Servers] .badge.warn")).isOne();
		}
	}

	private void open(ConsoleWindow window, int server) {
		window.open(this.servers.get(server).url("/actuator/cluster#view=jobs"));
		window.awaitText("h1", "shop");
	}

	private static String row(String method) {
		return "[data-key='shop/work.%s']".formatted(method);
	}

	private static void operate(ConsoleWindow window, String method, String action) {
		window.click(row(method), action);
		window.click("dialog", action);
		window.click(".result", "Close");
	}

	@Component("work")
	@EnableScheduling
	static class Work {

		@Scheduled(cron = "0 0 3 29 2 *", scheduler = "clusterScheduler")
		void importPrices() {
			if (imports.incrementAndGet() == 1) {
				throw new IllegalStateException("The supplier responded with <b>503</b>");
			}
		}

		@Scheduled(cron = "0 0 3 29 2 *", scheduler = "clusterScheduler")
		void pollMailbox() throws InterruptedException {
			released.await();
		}

		@Scheduled(fixedDelay = 1000, scheduler = "clusterScheduler")
		void refreshStock() {
			refreshes.incrementAndGet();
		}

	}

}
