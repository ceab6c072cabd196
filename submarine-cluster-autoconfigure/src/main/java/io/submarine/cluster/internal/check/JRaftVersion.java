package io.submarine.cluster.internal.check;

import java.io.IOException;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/**
 * Checks that the tested version of JRaft is on the class path, because an application's
 * dependency management can override it. The server relies on JRaft internals, so with a
 * different version it could hang or the cluster could elect two leaders.
 */
public final class JRaftVersion {

	static final String TESTED = "1.4.1";

	/**
	 * Location of the Maven descriptor from which the version is read. JRaft's jar
	 * manifest does not contain a version.
	 */
	static final String DESCRIPTION = "META-INF/maven/com.alipay.sofa/jraft-core/pom.properties";

	private static final String UNKNOWN = "unknown";

	private static final Logger log = Loggers.get(JRaftVersion.class);

	private JRaftVersion() {
	}

	public static void check(ClassLoader loader, ClusterName cluster, @Nullable String accepted) {
		String found = read(loader);
		if (found.equals(TESTED)) {
			return;
		}
		if (!found.equals(accepted)) {
			throw new ClusterStartException(
					("The JRaft version on the class path is %s, but Submarine Cluster has only been tested "
							+ "with version %s. With a different version, a server may hang or lose writes.")
						.formatted(found, TESTED),
					("Change your build to use version %s of com.alipay.sofa:jraft-core. To start with the "
							+ "untested version at your own risk, set %s=%s.")
						.formatted(TESTED, cluster.property("untested-jraft-version"), found));
		}
		log.warn("Starting with JRaft version {}, although Submarine Cluster has only been tested with "
				+ "version {}. The server may hang or lose writes.", found, TESTED);
	}

	private static String read(ClassLoader loader) {
		try {
			return PropertiesLoaderUtils.loadProperties(new ClassPathResource(DESCRIPTION, loader))
				.getProperty("version", UNKNOWN);
		}
		catch (IOException ex) {
			log.debug("Cannot read the JRaft version from {}", DESCRIPTION, ex);
			return UNKNOWN;
		}
	}

}
