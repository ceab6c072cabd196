package io.submarine.cluster.testing;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Shows the progress of the quick tests in a few lines, and tells where the output of a
 * failed test is. The system property {@code tests.progress} enables this listener.
 */
public final class ConsoleProgress implements TestExecutionListener {

	private static final boolean ENABLED = Boolean.getBoolean("tests.progress");

	private static final Duration INTERVAL = Duration.ofSeconds(20);

	/**
	 * Surefire redirects {@code System.err} to a file, but copies the standard error of
	 * the process to the console.
	 */
	private static final PrintStream CONSOLE = new PrintStream(new FileOutputStream(FileDescriptor.err), true,
			StandardCharsets.UTF_8);

	// The counters are static because Surefire may create a listener for each class.
	private static int finished;

	private static long reportedNanos = System.nanoTime();

	@Override
	public void executionFinished(TestIdentifier test, TestExecutionResult result) {
		if (ENABLED) {
			report(test, result);
		}
	}

	private static synchronized void report(TestIdentifier test, TestExecutionResult result) {
		if (result.getStatus() == TestExecutionResult.Status.FAILED) {
			result.getThrowable().ifPresent((failure) -> failure.printStackTrace(System.out));
			CONSOLE.println("FAILED: " + test.getDisplayName() + ". The stack trace and the output are in "
					+ Path.of("target/surefire-reports").toAbsolutePath() + "/" + className(test) + "-output.txt");
		}
		if (test.isTest()) {
			finished++;
			if (System.nanoTime() - reportedNanos >= INTERVAL.toNanos()) {
				reportedNanos = System.nanoTime();
				CONSOLE.println("Test JVM " + Integer.getInteger("tests.fork", 1) + " has run " + finished + " tests.");
			}
		}
	}

	private static String className(TestIdentifier test) {
		return test.getUniqueIdObject()
			.getSegments()
			.stream()
			.filter((segment) -> segment.getType().equals("class"))
			.map((segment) -> segment.getValue())
			.findFirst()
			.orElse("");
	}

}
