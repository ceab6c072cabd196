package io.submarine.cluster.internal.properties;

import java.io.File;
import java.net.URL;
import java.security.CodeSource;
import java.util.Map;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;

/**
 * Tells a deployed application, which may have further instances, from one that runs in
 * an IDE, a build tool or a test. Only the {@code SpringApplication} knows the main
 * class, so the result is recorded in the environment as an empty property source.
 */
public final class Deployed {

	private static final String MARKER = "submarineDeployed";

	private static final Pattern TEST_FRAMEWORK = Pattern.compile("org\\.(junit|testng|springframework\\.test)\\.");

	private Deployed() {
	}

	/** Marks the environment if the application is deployed. */
	public static void detect(ConfigurableEnvironment environment, @Nullable Class<?> main) {
		CodeSource source = (main != null) ? main.getProtectionDomain().getCodeSource() : null;
		URL location = (source != null) ? source.getLocation() : null;
		if ((cloudPlatform(environment) != null || (location != null && isPackaged(location))) && !isInTest()) {
			mark(environment);
		}
	}

	public static void mark(ConfigurableEnvironment environment) {
		environment.getPropertySources().addLast(new MapPropertySource(MARKER, Map.of()));
	}

	public static boolean isMarked(Environment environment) {
		return environment instanceof ConfigurableEnvironment configurable
				&& configurable.getPropertySources().contains(MARKER);
	}

	public static @Nullable CloudPlatform cloudPlatform(Environment environment) {
		CloudPlatform platform = CloudPlatform.getActive(environment);
		return (platform != CloudPlatform.NONE) ? platform : null;
	}

	/**
	 * Returns whether classes come from anything but a source file or the output of a
	 * compiler. Container images and servlet containers often extract the archive.
	 */
	static boolean isPackaged(URL location) {
		String path = location.getPath();
		if (!location.getProtocol().equals("file") || path.matches(".*/(BOOT|WEB)-INF/classes/.*")) {
			return true;
		}
		// Jib puts the directory of the classes next to this file.
		return path.endsWith("/") ? new File(path, "../jib-main-class-file").exists() : !path.endsWith(".java");
	}

	/** The main class of a test is the test runner, which comes from a jar. */
	private static boolean isInTest() {
		return StackWalker.getInstance()
			.walk((frames) -> frames.anyMatch((frame) -> TEST_FRAMEWORK.matcher(frame.getClassName()).lookingAt()));
	}

}
