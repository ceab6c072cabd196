package io.submarine.cluster.integration.browser;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.integration.processes.SampleJar;
import io.submarine.cluster.integration.processes.TestFolder;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Opens the sample's pages with the profile {@code secured}. The browser remembers one
 * user for each host name, so each test uses another name for the server.
 */
@EnabledIf(value = "io.submarine.cluster.integration.browser.Chromium#isThereOrMustBe",
		disabledReason = "needs chromium and chromedriver, of Debian's packages chromium and chromium-driver")
class SecuredNotebookPageTests {

	private static final int PORT = FreePorts.next();

	private static TestFolder folder;

	private static OwnedProcess server;

	private static Chromium chromium;

	@BeforeAll
	static void start() {
		folder = TestFolder.create("SecuredNotebookPageTests");
		Path log = folder.path().resolve("server.log");
		server = OwnedProcess.start(SampleJar.command(List.of("--spring.profiles.active=server,secured",
				"--server.port=" + PORT, "--submarine.cluster.data-dir=" + folder.path().resolve("data"),
				"--sample.access.passwords.reader={noop}secret", "--sample.access.passwords.writer={noop}secret")),
				folder.path(), log);
		chromium = new Chromium();
		await().atMost(Duration.ofMinutes(3)).until(() -> Files.readString(log).contains("Started SampleApplication"));
	}

	@AfterAll
	static void stop() throws IOException {
		server.killAll();
		folder.close(true);
		if (chromium != null) {
			chromium.close();
		}
	}

	@Test
	void writerEditsANoteAndSeesTheCluster() {
		NotebookWindow window = logIn("writer", "127.0.0.1");
		window.awaitStatus("AVAILABLE");
		window.create("Secured");
		window.type("saved");
		window.awaitText("saved");
		window.find(".bar nav a[href$='/cluster.html']").click();
		window.awaitTextIn("[aria-label=Members]", ":" + PORT);
		window.find("#start:enabled");
	}

	@Test
	void readerIsToldWhatTheRoleDoesNotAllowAndSeesTheCluster() {
		NotebookWindow window = logIn("reader", "localhost");
		window.awaitTextIn("#banner", "Your user cannot use the notebook");
		window.find(".bar nav a[href$='/cluster.html']").click();
		window.awaitTextIn("#banner", "cannot start or stop interpreters");
		window.awaitTextIn("[aria-label=Members]", ":" + PORT);
		assertThat(window.isEnabled("#start")).isFalse();
		window.takeScreenshot("reader");
	}

	/** A password in the URL has the same effect as one in the browser's dialog. */
	private static NotebookWindow logIn(String user, String host) {
		NotebookWindow window = new NotebookWindow(chromium);
		window.load("http://%s:secret@%s:%s/icon.svg".formatted(user, host, PORT));
		window.load("http://%s:%s/".formatted(host, PORT));
		return window;
	}

}
