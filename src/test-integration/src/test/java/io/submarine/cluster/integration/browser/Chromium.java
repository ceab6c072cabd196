package io.submarine.cluster.integration.browser;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import org.openqa.selenium.OutputType;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

import org.springframework.util.StringUtils;

/** Runs Debian's Chromium in headless mode, with background networking disabled. */
final class Chromium implements AutoCloseable {

	private static final Path SCREENSHOTS = Path.of("target/screenshots");

	private final ChromeDriver driver;

	/**
	 * This window stays open, because WebDriver needs an existing window to open a new
	 * one.
	 */
	private final String firstWindow;

	private String currentWindow = "";

	Chromium() {
		ChromeOptions options = new ChromeOptions();
		// Prefer the headless shell. It uses the same engine but omits the browser UI,
		// which needs more resources than the pages under test.
		options.setBinary(program("chromium-headless-shell").or(() -> program("chromium")).orElseThrow().toFile());
		options.addArguments("--headless=new", "--disable-gpu", "--disable-quic", "--no-first-run", "--no-proxy-server",
				"--disable-background-networking", "--disable-component-update", "--disable-sync",
				"--disable-dev-shm-usage", "--disable-background-timer-throttling", "--disable-renderer-backgrounding",
				"--disable-backgrounding-occluded-windows", "--force-prefers-reduced-motion", "--window-size=1200,800");
		// Disable the browser's internal pages, which double the cost of each window.
		options.addArguments("--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,InitialWebUI,"
				+ "PreloadTopChromeWebUI,SpareRendererForSitePerProcess");
		if ("root".equals(System.getProperty("user.name"))) {
			// Chromium's sandbox does not work for root. Disabling it is safe, because
			// the tests load only our own pages.
			options.addArguments("--no-sandbox");
		}
		this.driver = new ChromeDriver(
				new ChromeDriverService.Builder().usingDriverExecutable(program("chromedriver").orElseThrow().toFile())
					.build(),
				options);
		this.firstWindow = this.driver.getWindowHandle();
	}

	/**
	 * Whether these tests run here.
	 * @return true also in continuous integration, so that its absence fails there
	 */
	static boolean isThereOrMustBe() {
		return (program("chromium").isPresent() && program("chromedriver").isPresent())
				|| "true".equals(System.getenv("CI"));
	}

	private static Optional<Path> program(String name) {
		return Stream.of(StringUtils.delimitedListToStringArray(System.getenv("PATH"), File.pathSeparator))
			.map((folder) -> Path.of(folder, name))
			.filter(Files::isExecutable)
			.findFirst();
	}

	/** Makes a window the current one. */
	ChromeDriver driver(String window) {
		if (!window.equals(this.currentWindow)) {
			this.driver.switchTo().window(window);
			this.currentWindow = window;
		}
		return this.driver;
	}

	/** Opens a window, makes it the current one and returns its handle. */
	String openWindow() {
		this.currentWindow = driver(this.firstWindow).switchTo().newWindow(WindowType.WINDOW).getWindowHandle();
		return this.currentWindow;
	}

	/** Saves a screenshot of the current window under {@code target/screenshots}. */
	void takeScreenshot(String name) {
		try {
			Files.createDirectories(SCREENSHOTS);
			Files.write(SCREENSHOTS.resolve(name + ".png"), this.driver.getScreenshotAs(OutputType.BYTES));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Quits the browser and kills any remaining Chromium processes. WebDriver stops only
	 * the process that it started, and Debian's headless shell is a script whose child
	 * processes would keep running.
	 */
	@Override
	public void close() {
		List<ProcessHandle> processes = ProcessHandle.current()
			.descendants()
			.filter((process) -> process.info().command().orElse("").matches(".*/chromium[^/]*"))
			.toList();
		try {
			this.driver.quit();
		}
		finally {
			processes.forEach(ProcessHandle::destroyForcibly);
		}
	}

}
