package io.submarine.cluster.autoconfigure;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * What a client registers as.
 *
 * @param groupId Id of this process as a member; by default a new one at each start.
 * @param host Host under which other members reach this process; by default the address
 * of its web server, or the one from which this machine reaches the cluster.
 * @param port Port under which other members reach this process; by default the port of
 * its web server.
 */
@ConfigurationProperties(InterpreterProperties.PREFIX)
record InterpreterProperties(@Nullable String groupId, @Nullable String host, @Nullable Integer port) {

	static final String PREFIX = "submarine.interpreter";

	InterpreterProperties {
		groupId = StringUtils.hasText(groupId) ? groupId : null;
		host = StringUtils.hasText(host) ? host : null;
	}

	static InterpreterProperties of(Environment environment) {
		return Binder.get(environment).bindOrCreate(PREFIX, InterpreterProperties.class);
	}

	/**
	 * The attempt that a process was started by. Not for users: the server that starts
	 * the process sets these properties, see
	 * {@link io.submarine.cluster.workbench.InterpreterStart#arguments()}.
	 */
	record Start(@Nullable String server, @Nullable String startId, @Nullable Long fencing) {

		static Start of(Environment environment) {
			return Binder.get(environment).bindOrCreate(PREFIX, Start.class);
		}

	}

}
