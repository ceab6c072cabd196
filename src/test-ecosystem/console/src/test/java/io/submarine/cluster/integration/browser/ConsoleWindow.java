package io.submarine.cluster.integration.browser;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Performs user actions on the console in a browser window that starts without cookies.
 */
final class ConsoleWindow implements AutoCloseable {

	private final Chromium chromium;

	private final ChromeDriver driver;

	ConsoleWindow(Chromium chromium) {
		this.chromium = chromium;
		this.driver = chromium.driver(chromium.openWindow());
		dropCookies();
	}

	void dropCookies() {
		this.driver.executeCdpCommand("Network.clearBrowserCookies", Map.of());
	}

	void open(String url) {
		this.driver.get(url);
	}

	void enterFrame() {
		this.driver.switchTo().frame(find("iframe"));
	}

	void logIn(String user) {
		logIn(user, "Healthy");
	}

	void logIn(String user, String... verdict) {
		find("#username").sendKeys(user + Keys.TAB + ConsoleApplication.PASSWORD + Keys.ENTER);
		awaitText(".verdict", verdict);
	}

	WebElement find(String css) {
		return await(css).until(() -> this.driver.findElement(By.cssSelector(css)), WebElement::isDisplayed);
	}

	int count(String css) {
		return this.driver.findElements(By.cssSelector(css)).size();
	}

	void awaitText(String css, String... parts) {
		await(css)
			.untilAsserted(() -> assertThat(this.driver.findElement(By.cssSelector(css)).getText()).contains(parts));
	}

	void awaitGone(String css) {
		await("no " + css).until(() -> count(css) == 0);
	}

	/**
	 * Clicks the button or link that starts with the given label, inside the given
	 * element.
	 */
	void click(String within, String label) {
		await(label).until(() -> {
			this.driver.findElement(By.cssSelector(within))
				.findElement(By.xpath(".//*[self::a or self::button][starts-with(., '%s')]".formatted(label)))
				.click();
			return true;
		});
	}

	/** Replaces the text of a field. */
	void type(String css, String text) {
		find(css).sendKeys(Keys.chord(Keys.CONTROL, "a") + text);
	}

	/**
	 * Sends key presses to the page, as a keyboard does. Sending them to the focused
	 * element would fail if an earlier key has just hidden that element.
	 */
	void press(CharSequence... keys) {
		for (CharSequence key : keys) {
			new Actions(this.driver).sendKeys(key).perform();
		}
	}

	String focused() {
		return this.driver.switchTo().activeElement().getText();
	}

	Object run(String script, Object... arguments) {
		return this.driver.executeScript(script, arguments);
	}

	void becomeDarkPhone() {
		this.driver.executeCdpCommand("Emulation.setDeviceMetricsOverride",
				Map.of("width", 360, "height", 780, "deviceScaleFactor", 1, "mobile", false));
		this.driver.executeCdpCommand("Emulation.setEmulatedMedia",
				Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", "dark"))));
	}

	void takeScreenshot(String name) {
		this.chromium.takeScreenshot("console-" + name);
	}

	/**
	 * Closes the window, and fails if the console's script threw an exception or violated
	 * the Content Security Policy.
	 */
	@Override
	public void close() {
		List<LogEntry> log = this.driver.manage().logs().get(LogType.BROWSER).getAll();
		this.driver.close();
		assertThat(log).extracting(LogEntry::getMessage)
			.noneMatch((message) -> message.contains("console") && !message.contains("Failed to load resource"));
	}

	private static ConditionFactory await(String what) {
		return Awaitility.await(what)
			.atMost(Duration.ofMinutes(1))
			.pollDelay(Duration.ZERO)
			.pollInterval(Duration.ofMillis(50))
			.ignoreExceptions();
	}

}
