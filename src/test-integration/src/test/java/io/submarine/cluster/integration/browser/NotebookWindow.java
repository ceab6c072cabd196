package io.submarine.cluster.integration.browser;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.JavascriptExecutor;
import org.openqa.selenium.Keys;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebDriver;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.Actions;

/** Performs user actions on the notebook page in one browser window. */
final class NotebookWindow {

	private static final Duration LIMIT = Duration.ofMinutes(3);

	private final Chromium chromium;

	private final String handle;

	NotebookWindow(Chromium chromium, String url) {
		this.chromium = chromium;
		this.handle = chromium.openWindow();
		driver().get(url);
		awaitStatus("AVAILABLE");
	}

	/** Makes this window the current one. */
	private WebDriver driver() {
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
		((JavascriptExecutor) driver()).executeScript("arguments[0].click()", button);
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

	/** Returns whether the page would ask the user before it is closed. */
	boolean warnsBeforeClosing() {
		return Boolean.TRUE.equals(script("return !dispatchEvent(new Event('beforeunload', { cancelable: true }))"));
	}

	/** Imports a file, as if the user had chosen it. */
	void importFile(Path file) {
		driver().findElement(By.id("file")).sendKeys(file.toString());
	}

	@Nullable Object script(String code) {
		return ((JavascriptExecutor) driver()).executeScript(code);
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
