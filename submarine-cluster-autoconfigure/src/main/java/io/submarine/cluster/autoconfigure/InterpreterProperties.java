package io.submarine.cluster.autoconfigure;

import io.submarine.cluster.autoconfigure.ClusterProperties.Member;
import io.submarine.cluster.internal.node.ClusterStartException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * The names that Apache Submarine has for {@code submarine.cluster.member.*}.
 *
 * @param groupId Another name for 'submarine.cluster.member.id'.
 * @param host Another name for 'submarine.cluster.member.host'.
 * @param port Another name for 'submarine.cluster.member.port'.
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

	/** Adds the values that are set under these names. */
	Member addTo(Member member, ClusterName cluster) {
		return new Member(either(cluster.property("member.id"), member.id(), "group-id", this.groupId),
				either(cluster.property("member.host"), member.host(), "host", this.host),
				either(cluster.property("member.port"), member.port(), "port", this.port));
	}

	private static <T> @Nullable T either(String property, @Nullable T value, String otherName, @Nullable T other) {
		if (value != null && other != null && !value.equals(other)) {
			throw new ClusterStartException("%s is '%s', but %s.%s, which is another name for it, is '%s'"
				.formatted(property, value, PREFIX, otherName, other), "Set only one of them.");
		}
		return (value != null) ? value : other;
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
