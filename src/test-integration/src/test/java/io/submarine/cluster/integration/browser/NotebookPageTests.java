package io.submarine.cluster.integration.browser;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Opens the same note in two windows that are connected to different servers. All tests
 * share one cluster, so the tests that kill servers run last.
 */
@EnabledIf(value = "io.submarine.cluster.integration.browser.Chromium#isThereOrMustBe",
		disabledReason = "needs chromium and chromedriver, of Debian's packages chromium and chromium-driver")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NotebookPageTests {

	private static final SampleServers servers = new SampleServers("sample.login=token");

	private static final String SECOND = ".paragraph:nth-child(2)";

	private static Chromium chromium;

	private static String token;

	private String name;

	private NotebookWindow left;

	private NotebookWindow right;

	@BeforeAll
	static void start() throws IOException {
		servers.start(TestFolder.create("NotebookPageTests"));
		chromium = new Chromium();
		// Request the interpreter now, so that it starts while the first tests are
		// running. This is the only login, so all other servers have to accept this
		// server's token.
		token = awaitToken();
		NotebookWindow cluster = new NotebookWindow(chromium, page(0) + "cluster.html?token=" + token);
		cluster.find("#start").click();
		cluster.find("dialog .primary").click();
		assertThat(cluster.find("#interpreters b").getText()).isEqualTo("interpreter-1");
		cluster.close();
	}

	/** Waits until the log of a server contains a token that the server accepts. */
	private static String loggedToken(int server) {
		return await().atMost(Duration.ofMinutes(1))
			.until(() -> Pattern.compile("\\?token=(\\w+)")
				.matcher(Files.readString(servers.log(server)))
				.results()
				.map((found) -> found.group(1))
				.reduce((earlier, later) -> later)
				.filter((found) -> accepts(server, found)), Optional::isPresent)
			.orElseThrow();
	}

	private static boolean accepts(int server, String candidate) {
		return servers.send(server, "GET", "/?token=" + candidate, "").status() == 200;
	}

	private static String awaitToken() {
		String logged = loggedToken(0);
		await().atMost(Duration.ofMinutes(1))
			.until(() -> IntStream.range(0, 3).allMatch((server) -> accepts(server, logged)));
		return logged;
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
		this.name = "Tests/" + test.getTestMethod().orElseThrow().getName();
		int[] alive = IntStream.range(0, 3).filter((server) -> servers.process(server).isAlive()).toArray();
		this.left = new NotebookWindow(chromium, page(alive[0]));
		this.right = new NotebookWindow(chromium, page(alive[1]));
		this.left.create(this.name);
		this.right.open(this.name);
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
		this.right.awaitTextIn("#trashed", "This note is in the trash");
		assertThat(this.right.find("textarea").getDomProperty("readOnly")).isEqualTo("true");
		this.right.takeScreenshot("trashed");
		this.right.press("Restore the note");
		this.left.find("[aria-label='Move the note to the trash']");
	}

	@Test
	void nameIsNeverOverwrittenOrShownAsSavedWhenItIsNot() {
		this.left.find("#title").click();
		this.right.find("#title").sendKeys(" B" + Keys.ENTER);
		this.left.awaitValue("#title", this.name + " B");
		this.left.keys(Keys.END, " A");
		this.right.find("#title").sendKeys(Keys.END + "2" + Keys.ENTER);
		this.right.find("#title[data-draft=saved]");
		this.left.keys(Keys.ENTER);
		this.left.awaitTextIn(".conflict .theirs", this.name + " B2");
		this.left.takeScreenshot("name-conflict");
		this.left.find(".conflict .primary").click();
		this.right.awaitValue("#title", this.name + " B A");

		this.left.find("#title").sendKeys(Keys.END + "//" + Keys.ENTER);
		this.left.awaitTextIn(".conflict", "empty segment");
		assertThat(this.left.warnsBeforeClosing()).isTrue();
		this.left.find(".conflict button:not(.primary)").click();
		this.left.awaitValue("#title", this.name + " B A");
		assertThat(this.left.warnsBeforeClosing()).isFalse();
	}

	@Test
	void typedTextReachesTheRightParagraphAndOutlivesItsDeletion() {
		// The script types a character just before the other window's edit arrives, and
		// deletes it just afterwards.
		this.left.script("""
				const field = document.querySelector('textarea');
				const type = (text) => { field.value = text; field.dispatchEvent(new Event('input')); };
				const parse = JSON.parse;
				JSON.parse = (text) => {
					if (text.includes('COMMIT_PARAGRAPH')) {
						JSON.parse = parse;
						type('x');
						setTimeout(() => type(''));
					}
					return parse(text);
				};""");
		this.right.type("1");
		this.left.awaitText("1");

		this.left.find("textarea").click();
		this.left.typeInNextParagraph("second");
		this.right.awaitValue(SECOND + " textarea", "second");
		this.right.awaitText("1");

		this.left.script("const field = document.querySelector('%s textarea');".formatted(SECOND)
				+ "field.value = 'x'.repeat(70000); field.dispatchEvent(new Event('input'));");
		this.left.awaitTextIn(".conflict", "The paragraph is too large");
		this.right.find(SECOND + " textarea").click();
		this.right.find(SECOND + " [aria-label='Remove the paragraph']").click();
		this.right.find("dialog .primary").click();
		this.left.awaitTextIn(".conflict", "was deleted");
		this.left.find(SECOND + " textarea").sendKeys(Keys.chord(Keys.CONTROL, "a") + "mine");
		this.left.create(this.name + " 2");
		assertThat(this.left.warnsBeforeClosing()).isTrue();
		this.left.reload();
		this.left.awaitTextIn("#unsaved", this.name);
		this.left.find("#unsaved a").click();
		this.left.awaitTextIn(".conflict", "was deleted");
		this.left.find(".conflict .primary").click();
		this.right.awaitValue(SECOND + " textarea", "mine");
	}

	@Test
	void deletionAffectsOnlyWhatTheUserHasSeen() {
		this.left.type("old");
		this.right.awaitText("old");
		this.left.press("Remove the paragraph");
		this.left.find("dialog");
		this.right.type(" and new");
		this.left.awaitText("old and new");
		this.left.find("dialog .primary").click();
		this.left.awaitTextIn(".toast", "was not removed");
		this.right.awaitText("old and new");

		List.of("Old/shown", "Old/hidden", "Old/kept").forEach(this.left::create);
		this.left.find("#search").sendKeys("Old/shown");
		this.left.press("Move folder Old to the trash");
		this.right.open("Old/hidden");
		this.right.press("Move the note to the trash");
		this.right.awaitTextIn("#list", "Trash (2)");
		this.left.awaitTextIn("#list", "Trash (1)");
		this.left.find("#list a[title='Old/shown']");
		this.left.press("Empty the trash");
		this.left.awaitTextIn("dialog", "1 note will be deleted");
		this.left.find("dialog .primary").click();
		this.right.awaitTextIn("#list", "Trash (1)");
		this.right.find("#trashed");
		this.right.open("Old/kept");
	}

	@Test
	void mistakesAreExplained(@TempDir Path folder) throws IOException {
		this.left.script("document.getElementById('skip').click()");
		assertThat(this.left.script("return document.activeElement.id + location.hash.length")).isEqualTo("note37");

		this.left.importFile(Files.writeString(folder.resolve("list.json"), "[]"));
		this.left.awaitTextIn(".toasts", "“list.json” could not be imported");
		this.left.importFile(Files.writeString(folder.resolve("package.json"), "{\"name\":\"package\"}"));
		this.left.awaitTextIn(".toasts", "“package.json” could not be imported");

		this.left.find("#new-note").click();
		this.left.find("dialog input").sendKeys(" " + Keys.ENTER);
		this.left.awaitTextIn("dialog .problem", "Enter a name");
		this.left.keys("F".repeat(100) + "/" + Keys.ENTER);
		this.left.awaitTextIn("dialog .problem", "empty segment");
		this.left.keys("note" + Keys.ENTER);
		this.left.awaitValue("#title", "F".repeat(100) + "/note");
		assertThat(this.left.script("const { scrollWidth, clientWidth } = document.getElementById('notes');"
				+ "return scrollWidth <= clientWidth"))
			.isEqualTo(true);
		this.left.takeScreenshot("mistakes");

		this.left.script("location.hash = 'gone'");
		this.left.awaitTextIn("#note", "This note does not exist");
	}

	/**
	 * The browser has no cookie for the host name localhost. The token is the one that
	 * another server has generated.
	 */
	@Test
	void notesAreHiddenUntilTheRightTokenIsEntered() {
		String server = page(1).replace("127.0.0.1", "localhost");
		String note = server + "#" + URI.create(this.left.url()).getFragment();
		this.right.load(server + "api/notes");
		assertThat(this.right.find("body").getText()).contains("Log in").doesNotContain(this.name);

		this.right.load(note);
		this.right.find("#token").sendKeys("wrong" + Keys.ENTER);
		this.right.awaitTextIn("#problem", "That token is not valid");
		assertThat(this.right.url()).doesNotContain("wrong");
		assertThat(this.right.find("button").getCssValue("background-color"))
			.isEqualTo(this.left.find("#new-note").getCssValue("background-color"));
		this.right.takeScreenshot("login");

		this.right.find("#token").sendKeys(token + " " + Keys.ENTER);
		this.right.awaitValue("#title", this.name);
		assertThat(this.right.url()).isEqualTo(note);
	}

	@Test
	void newParagraphsAreStoredInTheOrderInWhichTheyAreShown() {
		writeParagraphs("first", "last");
		this.left.hold("op === 'INSERT_PARAGRAPH'");
		this.left.find("textarea").click();
		List.of("second", "third", "fourth").forEach(this.left::typeInNewParagraph);
		this.left.awaitHeld(3);
		this.left.reloadAndHold("op === 'INSERT_PARAGRAPH'");
		this.left.awaitHeld(3);
		this.left.awaitParagraphs("first", "second", "third", "fourth", "last");
		this.left.release();
		this.right.awaitParagraphs("first", "second", "third", "fourth", "last");
	}

	/** Fills the open note, and waits until the texts are stored. */
	private void writeParagraphs(String first, String... others) {
		this.left.type(first);
		List.of(others).forEach(this.left::typeInNewParagraph);
		this.right.awaitParagraphs(Stream.concat(Stream.of(first), Stream.of(others)).toArray(String[]::new));
	}

	/** The script types without the focus, so that only the reload can save the name. */
	@Test
	void nameIsSavedAfterAReload() {
		this.left.script("const field = document.getElementById('title');"
				+ "field.value += ' / typed '; field.dispatchEvent(new Event('input'));");
		this.left.reload();
		this.right.awaitValue("#title", this.name + "/typed");
		this.left.find("#title[data-draft=saved]");
	}

	@Test
	void reloadShowsTheWholeNoteWhileTheClusterDoesNotRespond() {
		writeParagraphs("a", "b", "c");
		this.left.hold("op === 'COMMIT_PARAGRAPH'");
		this.left.find(SECOND + " textarea").sendKeys(" edited");
		this.left.reloadAndHold("op !== 'GET_CLUSTER' && data.consistency !== 'LOCAL'");
		this.left.awaitParagraphs("a", "b edited", "c");
		this.left.awaitNotes(this.name, "");

		this.left.reloadAndHold("op !== 'GET_CLUSTER'");
		this.left.awaitTextIn("#incomplete", "Only your unsaved text is shown");
		this.left.awaitValue("#title", this.name);
		this.left.takeScreenshot("incomplete");
		this.left.release();
		this.right.awaitParagraphs("a", "b edited", "c");
	}

	@Test
	void failedSaveSaysWhatHappensToTheText() {
		this.left.hold("op === 'COMMIT_PARAGRAPH'");
		this.left.type("x");
		this.left.awaitHeld(1);
		this.left.failHeld("{ message: 'Unconfirmed.', outcome: 'UNKNOWN', outage: true }");
		assertThat(this.left.find(".conflict").getText()).contains("the page keeps trying").doesNotContain("Discard");
		this.left.takeScreenshot("outage");
		this.left.awaitHeld(1);
		this.left.failHeld("{ message: 'The store is full.', outcome: 'NOT_APPLIED' }");
		this.left.awaitTextIn(".conflict", "The store is full.");
		this.left.release();
		this.left.find(".conflict .primary").click();
		this.right.awaitText("x");
		this.left.find("textarea:focus");
	}

	@Test
	void renamingAFolderAsksBeforeItMergesAndLeavesNewNotesAlone() {
		List.of("Rename/to/other", "Rename/from/seen").forEach(this.left::create);
		this.left.awaitNotes("Rename/", "from/seen", "to/other");
		this.left.press("Rename folder Rename/from");
		this.left.awaitTextIn("dialog", "contains 1 note");
		this.right.create("Rename/from/added");
		this.left.awaitNotes("Rename/", "from/added", "from/seen", "to/other");
		this.left.keys("Rename/to" + Keys.ENTER);
		this.left.awaitTextIn("dialog + dialog", "already exists");
		this.left.takeScreenshot("merge");
		this.left.find("dialog + dialog button").click();
		this.left.awaitTextIn("dialog .problem", "Choose another name");
		this.right.awaitNotes("Rename/", "from/added", "from/seen", "to/other");
		this.left.keys(Keys.ENTER);
		this.left.find("dialog + dialog .primary").click();
		this.right.awaitNotes("Rename/", "from/added", "to/other", "to/seen");
		this.left.awaitTextIn(".toasts", "still contains 1 note");
	}

	@Test
	void repeatedClickCreatesOneNoteAndARestoredNoteKeepsItsName() {
		String copy = "[aria-label='Copy the note']";
		this.left.hold("op === 'CLONE_NOTE'");
		this.left.doubleClick(copy);
		this.left.keys(Keys.ENTER);
		this.left.awaitHeld(1);
		this.left.release();
		this.left.awaitValue("#title", this.name + " (copy)");
		// The server can respond between the two clicks of a double click.
		this.left.hold("op === 'CLONE_NOTE'");
		this.left.script(
				"document.querySelector(\"%s\").dispatchEvent(new MouseEvent('click', { detail: 2 }))".formatted(copy));
		this.left.awaitHeld(0);

		this.left.hold("op === 'COMMIT_PARAGRAPH'");
		this.left.type("mine");
		this.left.awaitHeld(1);
		String note = "/api/notes/%s?token=%s".formatted(URI.create(this.left.url()).getFragment(), token);
		assertThat(servers.send(1, "DELETE", note, "").status()).isEqualTo(204);
		this.left.reloadAndHold("op === 'IMPORT_NOTE'");
		this.left.awaitTextIn(".conflict", "was deleted");
		this.left.doubleClick(".conflict .primary");
		this.left.keys(Keys.ENTER);
		this.left.awaitHeld(1);
		this.left.release();
		this.left.awaitText("mine");
		this.left.awaitNotes(this.name, "", " (copy)");
	}

	@Test
	void focusFollowsTheUsersActionsAlsoOnAPhone() {
		this.left.find("textarea:focus");
		this.left.find("[aria-label='Move the note to the trash']").sendKeys(Keys.ENTER);
		this.left.find("#note:focus");

		this.right.becomePhone();
		this.right.find("#trashed button").click();
		this.right.find("#note:focus");
		this.right.find("#menu").click();
		this.right.find("#list a[aria-current]").click();
		this.right.find("#menu[aria-expanded=false]");
		this.right.find("#note:focus");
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
	@Order(Integer.MAX_VALUE - 2)
	void runCanBeCanceledAfterItsOutputWasCleared() {
		this.left.type("System.out.println(\"begun\"); Thread.sleep(600_000);");
		this.left.press("Run (Ctrl+Enter)");
		this.left.awaitTextIn(".result", "begun");
		this.left.press("Clear the output");
		this.left.awaitGone(".result:not([hidden])");
		this.left.press("Cancel");
		this.right.find(".paragraph[data-status=ABORT]");
	}

	@Test
	@Order(Integer.MAX_VALUE - 1)
	void windowWhoseServerDiesConnectsToAnotherAlsoAfterThatOneHasRestarted() {
		this.left.type("In the middle");
		this.left.find("#title").sendKeys(" with a");
		servers.process(0).kill();
		await().atMost(Duration.ofMinutes(1)).until(() -> !this.left.server().endsWith(":" + servers.httpPort(0)));
		this.left.keys(" long name");
		this.left.type(" of a sentence");
		this.right.awaitValue("#title", this.name + " with a long name");
		this.right.awaitText("In the middle of a sentence");
		this.left.awaitStatus("AVAILABLE");
		assertThat(this.left.server()).isIn("127.0.0.1:" + servers.httpPort(1), "127.0.0.1:" + servers.httpPort(2));
		this.right.type(".");
		this.left.awaitText("In the middle of a sentence.");
		NotebookWindow cluster = new NotebookWindow(chromium,
				String.valueOf(this.left.find(".bar nav a[href$='/cluster.html']").getDomProperty("href")));
		cluster.awaitTextIn("[aria-label=Servers] [data-key='%s']".formatted(servers.address(0)), "Unreachable");
		cluster.awaitTextIn(".verdict",
				"2 of 3 servers are reachable. If one of the reachable servers fails, the cluster loses its quorum.");
		cluster.awaitTextIn("[aria-label=Jobs]", "trashCleaner.deleteOldNotes");
		cluster.takeScreenshot("server-down");
		cluster.press("Stop interpreter-1");
		cluster.find("dialog .primary").click();
		cluster.awaitGone("[aria-label='Stop interpreter-1']");
		cluster.close();

		await().atMost(Duration.ofMinutes(1))
			.until(() -> servers.send(1, "GET", "/api/members/%s?token=%s".formatted(servers.address(0), token), "")
				.status() == 404);
		IntStream.of(1, 2).forEach((server) -> servers.process(server).kill());
		this.left.awaitStatus("CONNECTING");
		// The cursor has stayed before the period that the other window has typed.
		this.left.type(", still here");
		servers.restartWithoutQuorum(1);
		servers.restart(2);
		this.right.awaitText("In the middle of a sentence, still here.");
	}

	@Test
	@Order(Integer.MAX_VALUE)
	void pageShowsQuorumLossAndSavesPendingTextWhenTheQuorumReturns() {
		NotebookWindow cluster = new NotebookWindow(chromium, page(1) + "cluster.html");
		this.right.create(this.name + " 2");
		this.left.find("#list a[title='%s 2']".formatted(this.name));
		IntStream.of(0, 2).forEach((server) -> servers.process(server).kill());
		this.right.awaitStatus("READ_ONLY");
		this.left.awaitStatus("READ_ONLY");
		assertThat(this.left.isEnabled("#new-note")).isFalse();
		this.left.type("ke");
		this.left.open(this.name + " 2");
		this.left.open(this.name);
		this.left.type("pt");
		this.left.reload();
		this.left.awaitStatus("READ_ONLY");
		this.left.awaitParagraphs("kept");
		this.left.awaitNotes(this.name, "", " 2");
		this.left.takeScreenshot("read-only");
		cluster.reload();
		cluster.awaitTextIn(".verdict", "No quorum");
		cluster.awaitTextIn("#banner", "Interpreters cannot be started");
		assertThat(cluster.find("#banner").getText()).doesNotContain("note", "edits");
		cluster.awaitTextIn("[aria-label=Members]", ":" + servers.httpPort(1));
		cluster.awaitTextIn("[aria-label=Jobs]", "trashCleaner.deleteOldNotes");
		cluster.takeScreenshot("no-quorum");
		// After a restart without a quorum, the server has not applied its log, so this
		// window cannot load the notes until the quorum returns.
		servers.process(1).kill();
		servers.restartWithoutQuorum(1);
		this.right.load(page(1) + "?token=" + loggedToken(1));
		this.right.find("#status[data-status]:not([data-status=CONNECTING])");
		servers.restart(2);
		cluster.awaitTextIn(".verdict", "Degraded");
		cluster.close();
		this.right.open(this.name);
		this.right.awaitText("kept");
		this.left.awaitText("kept");
		this.left.awaitStatus("AVAILABLE");
		assertThat(this.left.isEnabled("#new-note")).isTrue();
	}

}
