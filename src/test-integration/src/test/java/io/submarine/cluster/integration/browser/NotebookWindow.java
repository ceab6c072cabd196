package io.submarine.cluster.integration.browser;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;

/** Performs user actions on the notebook page in one browser window. */
final class NotebookWindow {

	private static final Duration LIMIT = Duration.ofMinutes(3);

	private static final String HOLD = """
			window.held = [];
			window.send ??= WebSocket.prototype.send;
			WebSocket.prototype.send = function (text) {
				const { op, data } = JSON.parse(text);
				(%s) ? held.push({ socket: this, text }) : send.call(this, text);
			};""";

	private final Chromium chromium;

	private final String handle;

	NotebookWindow(Chromium chromium, String url) {
		this(chromium);
		load(url);
		awaitStatus("AVAILABLE");
	}

	NotebookWindow(Chromium chromium) {
		this.chromium = chromium;
		this.handle = chromium.openWindow();
	}

	/** Makes this window the current one. */
	private ChromeDriver driver() {
		return this.chromium.driver(this.handle);
	}

	/** Waits for a visible element. */
	WebElement find(String css) {
		return await(css).ignoreExceptions().until(() -> {
			List<WebElement> found = driver().findElements(By.cssSelector(css));
			return found.stream().filter(WebElement::isDisplayed).findFirst().orElse(null);
		}, (element) -> element != null);
	}

	void awaitTextIn(String css, String text) {
		await("%s contains '%s'".formatted(css, text)).ignoreExceptions()
			.until(() -> find(css).getText(), (shown) -> shown.contains(text));
	}

	/** Goes to another view of the same page. */
	void show(String fragment) {
		driver().get(driver().getCurrentUrl() + "#" + fragment);
	}

	void load(String url) {
		driver().get(url);
	}

	void reload() {
		driver().navigate().refresh();
	}

	void awaitGone(String css) {
		await("no " + css).until(() -> driver().findElements(By.cssSelector(css)).isEmpty());
	}

	/** Clicks the button with this accessible name. */
	void press(String label) {
		// Some buttons are transparent until the mouse is over them.
		WebElement button = await(label).ignoreExceptions()
			.until(() -> driver().findElements(By.cssSelector("[aria-label='%s']:enabled".formatted(label)))
				.stream()
				.filter((found) -> found.getRect().getWidth() > 0)
				.findFirst(), Optional::isPresent)
			.orElseThrow();
		driver().executeScript("arguments[0].click()", button);
	}

	void create(String name) {
		find("#new-note").click();
		find("dialog input").sendKeys(name + Keys.ENTER);
		awaitValue("#title", name);
	}

	void open(String name) {
		await(name).ignoreException(StaleElementReferenceException.class).until(() -> {
			find("#list a[title='%s']".formatted(name)).click();
			return true;
		});
		awaitValue("#title", name);
	}

	void type(String text) {
		find("textarea").sendKeys(text);
	}

	/** Waits until the first paragraph has this text and is saved. */
	void awaitText(String text) {
		awaitValue("textarea", text);
		find(".paragraph[data-draft=saved]");
	}

	/** Waits until a paragraph has finished with the given result. */
	void awaitResult(String text) {
		await("result '%s'".formatted(text)).ignoreExceptions()
			.until(() -> find(".paragraph[data-status=FINISHED] .result").getText(), text::equals);
	}

	void awaitValue(String css, String value) {
		await("%s is '%s'".formatted(css, value)).ignoreExceptions()
			.until(() -> find(css).getDomProperty("value"), value::equals);
	}

	/** Sends keys to whichever element has the focus when each key is pressed. */
	void keys(CharSequence... keys) {
		new Actions(driver()).sendKeys(keys).perform();
	}

	/** Presses Shift+Enter, and types the text without a pause. */
	void typeInNextParagraph(String text) {
		new Actions(driver()).keyDown(Keys.SHIFT).sendKeys(Keys.ENTER).keyUp(Keys.SHIFT).sendKeys(text).perform();
	}

	/** Presses Alt+Enter, and types the text without a pause. */
	void typeInNewParagraph(String text) {
		new Actions(driver()).keyDown(Keys.ALT).sendKeys(Keys.ENTER).keyUp(Keys.ALT).sendKeys(text).perform();
	}

	/** Waits until the page shows exactly these paragraphs. */
	void awaitParagraphs(String... texts) {
		await("paragraphs").until(
				() -> script("return [...document.querySelectorAll('textarea')].map(({ value }) => value)"),
				List.of(texts)::equals);
	}

	/** Waits until the list shows exactly these notes with the given prefix. */
	void awaitNotes(String prefix, String... rests) {
		await("notes").until(() -> driver().executeScript("""
				return [...document.querySelectorAll('#list a')].filter(({ title }) => title.startsWith(arguments[0]))
					.map(({ title }) => title.slice(arguments[0].length)).sort()""", prefix), List.of(rests)::equals);
	}

	void doubleClick(String css) {
		new Actions(driver()).doubleClick(find(css)).perform();
	}

	/**
	 * Holds back some of the page's requests, as a cluster does during an outage.
	 * @param condition a JavaScript expression over the request's op and data
	 */
	void hold(String condition) {
		script(HOLD.formatted(condition));
	}

	/** Reloads the page, and holds back requests from the first one on. */
	void reloadAndHold(String condition) {
		Map<String, Object> added = driver().executeCdpCommand("Page.addScriptToEvaluateOnNewDocument",
				Map.of("source", HOLD.formatted(condition)));
		reload();
		driver().executeCdpCommand("Page.removeScriptToEvaluateOnNewDocument", added);
	}

	void awaitHeld(long count) {
		await("held requests").until(() -> script("return held.length"), Long.valueOf(count)::equals);
	}

	/** Sends the held requests, newest first, and stops holding. */
	void release() {
		script("WebSocket.prototype.send = send;"
				+ "held.splice(0).reverse().forEach(({ socket, text }) => socket.send(text));");
	}

	/** Responds to the held requests with an error that has the given JSON data. */
	void failHeld(String data) {
		script("""
				held.splice(0).forEach(({ socket, text }) => socket.onmessage(
					{ data: JSON.stringify({ op: 'ERROR', data: %s, msgId: JSON.parse(text).msgId }) }));"""
			.formatted(data));
	}

	void becomePhone() {
		driver().executeCdpCommand("Emulation.setDeviceMetricsOverride",
				Map.of("width", 360, "height", 780, "deviceScaleFactor", 1, "mobile", true));
	}

	String url() {
		return String.valueOf(driver().getCurrentUrl());
	}

	/** Returns whether the page would ask the user before it is closed. */
	boolean warnsBeforeClosing() {
		return Boolean.TRUE.equals(script("return !dispatchEvent(new Event('beforeunload', { cancelable: true }))"));
	}

	/** Imports a file, as if the user had chosen it. */
	void importFile(Path file) {
		driver().findElement(By.id("file")).sendKeys(file.toString());
	}

	@Nullable Object script(String code) {
		return driver().executeScript(code);
	}

	void awaitStatus(String status) {
		find("#status[data-status='%s']".formatted(status));
	}

	/** The address of the connected server, as the page shows it. */
	String server() {
		return find("#status").getText();
	}

	boolean isEnabled(String css) {
		return find(css).isEnabled();
	}

	void takeScreenshot(String name) {
		driver();
		this.chromium.takeScreenshot(name);
	}

	void close() {
		driver().close();
	}

	private static ConditionFactory await(String what) {
		return Awaitility.await(what).atMost(LIMIT).pollDelay(Duration.ZERO);
	}

}
