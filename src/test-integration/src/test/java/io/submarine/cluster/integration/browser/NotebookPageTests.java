package io.submarine.cluster.integration.browser;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.SampleServers;
import io.submarine.cluster.integration.processes.TestFolder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.Keys;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Opens the same note in two windows that are connected to different servers. All tests
 * share one cluster, so the tests that kill servers run last.
 */
@EnabledIf(value = "io.submarine.cluster.integration.browser.Chromium#isThereOrMustBe",
		disabledReason = "needs chromium and chromedriver, of Debian's packages chromium and chromium-driver")
@LongFormOnly
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NotebookPageTests {

	private static final SampleServers servers = new SampleServers();

	private static Chromium chromium;

	private NotebookWindow left;

	private NotebookWindow right;

	@BeforeAll
	static void start() throws IOException {
		servers.start(TestFolder.create("NotebookPageTests"));
		chromium = new Chromium();
		// Request the interpreter now, so that it starts while the first tests are
		// running.
		NotebookWindow cluster = new NotebookWindow(chromium, page(0) + "cluster.html");
		cluster.find("#start").click();
		cluster.find("dialog .primary").click();
		assertThat(cluster.find("#interpreters b").getText()).isEqualTo("interpreter-1");
		cluster.close();
	}

	@AfterAll
	static void stop() throws IOException {
		if (chromium != null) {
			chromium.close();
		}
		servers.stop(true);
	}

	@BeforeEach
	void openNoteInTwoWindows(TestInfo test) {
		String name = "Tests/" + test.getTestMethod().orElseThrow().getName();
		int[] alive = IntStream.range(0, 3).filter((server) -> servers.process(server).isAlive()).toArray();
		this.left = new NotebookWindow(chromium, page(alive[0]));
		this.right = new NotebookWindow(chromium, page(alive[1]));
		this.left.create(name);
		this.right.open(name);
	}

	@RegisterExtension
	final AfterTestExecutionCallback screenshots = (context) -> {
		if (context.getExecutionException().isPresent()) {
			this.left.takeScreenshot(context.getRequiredTestMethod().getName() + "-left");
			this.right.takeScreenshot(context.getRequiredTestMethod().getName() + "-right");
		}
	};

	private static String page(int server) {
		return "http://127.0.0.1:%s/".formatted(servers.httpPort(server));
	}

	@AfterEach
	void closeWindows() {
		this.left.close();
		this.right.close();
	}

	@Test
	void textTypedInOneWindowAppearsInTheOther() {
		this.left.type("<img src=x onerror=alert(1)>");
		this.right.awaitText("<img src=x onerror=alert(1)>");
		this.right.type(" seen");
		this.left.awaitText("<img src=x onerror=alert(1)> seen");
	}

	@Test
	void noteTrashedInOneWindowCanBeRestoredInTheOther() {
		this.left.press("Move the note to the trash");
		this.right.press("Restore the note");
		this.left.find("[aria-label='Move the note to the trash']");
	}

	/** Chromium opens at most six HTTP connections to one address. */
	@Test
	void sixConsoleWindowsOnOneServerAllShowMembersAndNewEvents() {
		List<NotebookWindow> windows = new ArrayList<>();
		for (int i = 0; i < 6; i++) {
			NotebookWindow window = new NotebookWindow(chromium, page(1) + "cluster.html");
			windows.add(window);
			window.awaitTextIn("[aria-label=Members]", ":" + servers.httpPort(1));
			window.show("view=changes&search=note");
		}
		this.left.type("seen by all");
		windows.forEach((window) -> window.awaitTextIn("[aria-label=Changes]", "cluster.note"));
		windows.forEach(NotebookWindow::close);
	}

	/** The left window's server is paused while the right window saves another text. */
	@Test
	void conflictingEditShowsBothVersionsOfTheText() {
		servers.process(0).pause();
		this.left.type("left");
		this.right.type("right");
		this.right.awaitText("right");
		servers.process(0).resume();
		assertThat(this.left.find(".conflict .theirs").getText()).isEqualTo("right");
		assertThat(this.left.find("textarea").getDomProperty("value")).isEqualTo("left");
		this.left.takeScreenshot("conflict");
		this.left.find(".conflict .primary:enabled").click();
		this.right.awaitText("left");
	}

	/**
	 * Pressing Ctrl+Enter during a run must have no effect. The paragraph sleeps so that
	 * it is still running when the keys are pressed.
	 */
	@Test
	@Order(Integer.MAX_VALUE - 2)
	void paragraphResultAppearsInTheOtherWindow() {
		this.left.type("int answer = 6 * 7;\nThread.sleep(1000);\nanswer");
		this.left.press("Run (Ctrl+Enter)");
		this.left.find(".paragraph:not([data-status=READY])");
		this.left.type(Keys.chord(Keys.CONTROL, Keys.ENTER));
		this.right.awaitResult("42");
	}

	@Test
	@Order(Integer.MAX_VALUE - 1)
	void windowWhoseServerDiesConnectsToAnother() {
		this.left.type("In the middle");
		servers.process(0).kill();
		this.left.type(" of a sentence");
		this.right.awaitText("In the middle of a sentence");
		this.left.awaitStatus("AVAILABLE");
		assertThat(this.left.server()).isIn(servers.address(1), servers.address(2));
		this.right.type(".");
		this.left.awaitText("In the middle of a sentence.");
		NotebookWindow cluster = new NotebookWindow(chromium, page(1) + "cluster.html");
		cluster.awaitTextIn("[aria-label=Servers] [data-key='%s']".formatted(servers.address(0)), "Unreachable");
		cluster.awaitTextIn(".verdict",
				"2 of 3 servers are reachable. If one of the reachable servers fails, the cluster loses its quorum.");
		cluster.awaitTextIn("[aria-label=Locks]", "Scheduled jobs");
		cluster.takeScreenshot("server-down");
		cluster.press("Stop interpreter-1");
		cluster.find("dialog .primary").click();
		cluster.awaitGone("[aria-label='Stop interpreter-1']");
		cluster.close();
	}

	@Test
	@Order(Integer.MAX_VALUE)
	void pageShowsQuorumLossAndSavesPendingTextWhenTheQuorumReturns() {
		NotebookWindow cluster = new NotebookWindow(chromium, page(1) + "cluster.html");
		IntStream.of(0, 2).forEach((server) -> servers.process(server).kill());
		this.right.awaitStatus("READ_ONLY");
		this.left.awaitStatus("READ_ONLY");
		assertThat(this.left.isEnabled("#new-note")).isFalse();
		this.left.type("kept");
		this.left.takeScreenshot("read-only");
		cluster.reload();
		cluster.awaitTextIn(".verdict", "No quorum");
		cluster.awaitTextIn("[aria-label=Members]", ":" + servers.httpPort(1));
		cluster.awaitTextIn("[aria-label=Locks]", "Scheduled jobs");
		cluster.takeScreenshot("no-quorum");
		servers.restart(2);
		cluster.awaitTextIn(".verdict", "Degraded");
		cluster.close();
		this.right.awaitText("kept");
		this.left.awaitText("kept");
		this.left.awaitStatus("AVAILABLE");
		assertThat(this.left.isEnabled("#new-note")).isTrue();
	}

}
