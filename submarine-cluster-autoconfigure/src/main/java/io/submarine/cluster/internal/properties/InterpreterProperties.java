package io.submarine.cluster.internal.properties;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.properties.ClusterProperties.Member;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Alias for {@code submarine.cluster.member.id}, using the name from Apache Submarine.
 *
 * @param groupId Alias for 'submarine.cluster.member.id', for compatibility with Apache
 * Submarine.
 */
@ConfigurationProperties(InterpreterProperties.PREFIX)
public record InterpreterProperties(@Nullable String groupId) {

	public static final String PREFIX = "submarine.interpreter";

	public InterpreterProperties {
		groupId = StringUtils.hasText(groupId) ? groupId : null;
	}

	public static InterpreterProperties of(Environment environment) {
		return Binder.get(environment).bindOrCreate(PREFIX, InterpreterProperties.class);
	}

	/**
	 * Merges the alias into the given member properties. Startup fails if the member ID
	 * and its alias have different values.
	 */
	public Member addTo(Member member) {
		if (this.groupId == null) {
			return member;
		}
		if (member.id() != null && !member.id().equals(this.groupId)) {
			throw new ClusterStartException(
					"%s.member.id is '%s', but its alias %s.group-id has the conflicting value '%s'."
						.formatted(ClusterProperties.PREFIX, member.id(), PREFIX, this.groupId),
					"Set only one of the two properties.");
		}
		return new Member(this.groupId, member.host(), member.port());
	}

	/**
	 * Identifies the start attempt that launched this interpreter process. Users do not
	 * set these properties. The server that launches the process passes them as
	 * {@link io.submarine.cluster.workbench.InterpreterStart#arguments() command-line
	 * arguments}.
	 */
	public record Start(@Nullable String server, @Nullable String startId, @Nullable Long fencing) {

		public static Start of(Environment environment) {
			return Binder.get(environment).bindOrCreate(PREFIX, Start.class);
		}

	}

}
