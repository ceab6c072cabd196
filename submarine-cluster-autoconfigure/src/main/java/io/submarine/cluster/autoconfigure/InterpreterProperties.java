package io.submarine.cluster.autoconfigure;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.autoconfigure.ClusterProperties.Member;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Aliases for the {@code submarine.cluster.member.*} properties, using the names from
 * Apache Submarine.
 *
 * @param groupId Alias for 'submarine.cluster.member.id', for compatibility with Apache
 * Submarine.
 * @param host Alias for 'submarine.cluster.member.host', for compatibility with Apache
 * Submarine.
 * @param port Alias for 'submarine.cluster.member.port', for compatibility with Apache
 * Submarine.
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
	 * Merges the values of the aliases into the given member properties. Startup fails if
	 * a property and its alias have different values.
	 */
	Member addTo(Member member, ClusterName cluster) {
		return new Member(either(cluster.property("member.id"), member.id(), "group-id", this.groupId),
				either(cluster.property("member.host"), member.host(), "host", this.host),
				either(cluster.property("member.port"), member.port(), "port", this.port));
	}

	private static <T> @Nullable T either(String property, @Nullable T value, String otherName, @Nullable T other) {
		if (value != null && other != null && !value.equals(other)) {
			throw new ClusterStartException("%s is '%s', but its alias %s.%s has the conflicting value '%s'."
				.formatted(property, value, PREFIX, otherName, other), "Set only one of the two properties.");
		}
		return (value != null) ? value : other;
	}

	/**
	 * Identifies the start attempt that launched this interpreter process. Users do not
	 * set these properties. The server that launches the process passes them as
	 * {@link io.submarine.cluster.workbench.InterpreterStart#arguments() command-line
	 * arguments}.
	 */
	record Start(@Nullable String server, @Nullable String startId, @Nullable Long fencing) {

		static Start of(Environment environment) {
			return Binder.get(environment).bindOrCreate(PREFIX, Start.class);
		}

	}

}
