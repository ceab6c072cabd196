package io.submarine.cluster.internal.setup;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.check.DeploymentCheck;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Sets up a cluster whose log is stored in the application's database.
 */
public record DatabaseSetup(ClusterName name, String databaseName, Environment environment,
		ClusterProperties properties) implements ModeSetup {

	private static final Logger log = Loggers.get(DatabaseSetup.class);

	private static final Pattern URL_HOST = Pattern
		.compile("jdbc[^/]*//(?:[^/?@]*@)?(\\[[^]]+]|[\\w.-]+)(?:[:/,?;]|$)");

	@Override
	public String displayName() {
		return qualifiedName();
	}

	@Override
	public ProcessRole role() {
		return ResolvedRoles.get(this.name, this.environment, this.properties,
				() -> resolver().resolve(this.properties.role(), this.properties.self(), this.properties.bindAddress(),
						databaseHost(this.environment)));
	}

	@Override
	public boolean canInheritSelf(String self) {
		// The instance has the same host in both clusters, but a different port.
		return !ServerAddresses.hasPort(self);
	}

	@Override
	public String clientHost() {
		return resolver().detectHost(databaseHost(this.environment));
	}

	@Override
	public Parts createParts(ProcessRole role, ClusterSecurity security, ApplicationDatabase database) {
		throw new IllegalStateException("Database mode has no log store for " + rowKey());
	}

	@Override
	public void warnOfMistakes(ProcessRole role, @Nullable Path data, DeploymentCheck deployment) {
		if (role.server() && this.properties.environment() == null) {
			log.info(
					"Every application that uses this database with database:{} joins cluster '{}', including one on a "
							+ "developer's machine. To keep them apart, set {} in your deployment before it stores data.",
					this.databaseName, displayName(), this.name.property("environment"));
		}
	}

	/**
	 * Returns the value that identifies the rows of this cluster in all tables.
	 */
	private String rowKey() {
		String key = this.name.cluster() + "/" + qualifiedName();
		if (key.length() > 255) {
			throw new ClusterStartException(
					"The name '%s' of the cluster's rows is longer than 255 characters.".formatted(key),
					"Shorten the name in %s or %s.".formatted(this.name.addressProperty(),
							this.name.property("environment")));
		}
		return key;
	}

	private DatabaseRoleResolver resolver() {
		return new DatabaseRoleResolver(this.name, LocalAddresses.ofThisMachine());
	}

	/**
	 * Returns the first host in the URL of Spring Boot's DataSource, or {@code null} if
	 * there is none. The bean itself does not exist yet when the instance chooses its
	 * address.
	 */
	static @Nullable String databaseHost(Environment environment) {
		Binder binder = Binder.get(environment);
		String url = binder.bind("spring.datasource.hikari.jdbc-url", String.class)
			.orElseGet(() -> binder.bind("spring.datasource.url", String.class).orElse(""));
		Matcher host = URL_HOST.matcher(String.valueOf(url));
		return host.lookingAt() ? host.group(1) : null;
	}

	/**
	 * Returns the configured name, followed by the environment if one is set.
	 */
	private String qualifiedName() {
		return this.databaseName + ((this.properties.environment() != null) ? "/" + this.properties.environment() : "");
	}

}
