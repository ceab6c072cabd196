package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

import io.submarine.cluster.internal.node.ClusterStartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server uses private parts of JRaft, and can hang or elect two leaders with another
 * version than the tested one. An application's dependency management can change it.
 */
final class JRaftVersion {

	static final String TESTED = "1.4.1";

	/** JRaft's manifest has no version. */
	static final String DESCRIPTION = "META-INF/maven/com.alipay.sofa/jraft-core/pom.properties";

	private static final String UNKNOWN = "unknown";

	private static final Logger log = LoggerFactory.getLogger(JRaftVersion.class);

	private JRaftVersion() {
	}

	static void check(ClassLoader loader, ClusterName cluster, @Nullable String accepted) {
		String found = read(loader);
		if (found.equals(TESTED)) {
			return;
		}
		if (!found.equals(accepted)) {
			throw new ClusterStartException(
					"The version of JRaft on the class path is %s, but servers are only tested with %s, and may hang or lose writes with another"
						.formatted(found, TESTED),
					"Use version %s of com.alipay.sofa:jraft-core. To start at your own risk, set %s=%s."
						.formatted(TESTED, cluster.property("untested-jraft-version"), found));
		}
		log.warn("The version of JRaft is {}, but servers are only tested with {}", found, TESTED);
	}

	private static String read(ClassLoader loader) {
		Properties description = new Properties();
		try (InputStream in = loader.getResourceAsStream(DESCRIPTION)) {
			if (in != null) {
				description.load(in);
			}
		}
		catch (IOException ex) {
			log.debug("{} cannot be read", DESCRIPTION, ex);
		}
		return description.getProperty("version", UNKNOWN);
	}

}
