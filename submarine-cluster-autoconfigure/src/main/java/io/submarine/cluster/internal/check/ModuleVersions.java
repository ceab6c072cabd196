package io.submarine.cluster.internal.check;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

import io.submarine.cluster.internal.properties.RaftModule;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.io.UrlResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/**
 * Checks that the modules have the same version. They use internal types of the core,
 * which can change in any release.
 * <p>
 * This class must not use any type of the core, not even an exception, because a core of
 * another version may not contain that type.
 */
public final class ModuleVersions {

	private static final String CORE = "submarine-cluster-core";

	private static final String AUTOCONFIGURE = "submarine-cluster-autoconfigure";

	private static volatile boolean checked;

	private ModuleVersions() {
	}

	/** Checks the class path of the library, unless an earlier call has accepted it. */
	public static void check() {
		if (!checked) {
			check(ModuleVersions.class.getClassLoader());
			checked = true;
		}
	}

	static void check(ClassLoader loader) {
		compare(loader, AUTOCONFIGURE);
		compare(loader, RaftModule.NAME);
	}

	private static void compare(ClassLoader loader, String module) {
		SortedSet<String> core = versions(loader, CORE);
		SortedSet<String> other = versions(loader, module);
		// Classes that an IDE has compiled into a directory have no version.
		if (!core.isEmpty() && !other.isEmpty() && (core.size() > 1 || !core.equals(other))) {
			throw new MismatchException(
					("Submarine Cluster cannot start because the class path contains %s %s and %s %s."
							+ " Both jars must have the same version.")
						.formatted(CORE, String.join(", ", core), module, String.join(", ", other)));
		}
	}

	/**
	 * Reads the descriptors that Maven adds to each jar. Unlike the manifest, they are
	 * retained when an application merges its dependencies into a single jar.
	 */
	private static SortedSet<String> versions(ClassLoader loader, String artifact) {
		SortedSet<String> versions = new TreeSet<>();
		try {
			for (URL descriptor : Collections
				.list(loader.getResources("META-INF/maven/io.submarine/" + artifact + "/pom.properties"))) {
				versions.add(PropertiesLoaderUtils.loadProperties(new UrlResource(descriptor))
					.getProperty("version", "unknown"));
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Cannot read the version of " + artifact + " from its jar.", ex);
		}
		return versions;
	}

	/** Thrown if the versions differ. */
	static final class MismatchException extends IllegalStateException {

		private static final long serialVersionUID = 1L;

		MismatchException(String message) {
			super(message);
		}

	}

	/** Reports a mismatch with instructions instead of a stack trace. */
	static final class MismatchAnalyzer extends AbstractFailureAnalyzer<MismatchException> {

		@Override
		protected FailureAnalysis analyze(Throwable rootFailure, MismatchException cause) {
			return new FailureAnalysis(cause.getMessage(),
					"Depend only on submarine-cluster-spring-boot-starter, and remove any version that your build sets for "
							+ "its modules. To find the source of each version, run"
							+ " 'mvn dependency:tree -Dincludes=io.submarine' or 'gradle dependencies'.",
					cause);
		}

	}

}
