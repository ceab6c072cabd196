package io.submarine.cluster.internal.properties;

import java.util.regex.Pattern;

import io.submarine.cluster.ClusterStartException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Decides what a {@link Deployed} application does without an address. It uses its
 * database if it can, and otherwise fails, because each of its instances would form a
 * separate cluster. The same applies to any application without the {@link RaftModule}.
 * <p>
 * The default is not a property source, which would hide an address that is added later,
 * for example by {@code @PropertySource}.
 */
public final class DefaultAddress {

	private static final String APPLICATION_NAME = "spring.application.name";

	/**
	 * Matches the URLs of the supported database servers, also behind one wrapping
	 * driver. Testcontainers starts a separate database for each process.
	 */
	private static final Pattern SHARED_DATABASE = Pattern
		.compile("(?i)jdbc[\\w-]*:(?!tc:)([\\w-]+:)?((postgresql|mysql|mariadb)[:+]|h2:(tcp|ssl):)");

	private DefaultAddress() {
	}

	/**
	 * Returns the name with which the cluster uses database mode by default, or
	 * {@code null} if that default does not apply.
	 */
	public static @Nullable String databaseName(ClusterName name, Environment environment) {
		boolean mayRunAlone = !Deployed.isMarked(environment) && RaftModule.isPresent();
		return (isMissing(name, environment) && !mayRunAlone && obstacle(environment) == null)
				? clusterName(environment) : null;
	}

	/** Fails if a deployed application would run as a single instance by accident. */
	public static void checkSingleInstance(ClusterName name, Environment environment) {
		CloudPlatform platform = Deployed.cloudPlatform(environment);
		if (!isMissing(name, environment) || (platform == null && !Deployed.isMarked(environment))) {
			return;
		}
		String property = name.addressProperty();
		String obstacle = obstacle(environment);
		throw new ClusterStartException(
				("%s is not set, but the application runs %s, so it may have several instances. Each would have its "
						+ "own locks, jobs and data.%s")
					.formatted(property, (platform != null) ? "on the cloud platform " + platform : "from a jar",
							(obstacle != null) ? " Database mode is not the default, because " + obstacle + "." : ""),
				("Set %s to 'database:<name>' or to a server list. If there is never more than one instance, not "
						+ "even during an update, set it to '%s', which keeps the data of earlier runs.")
					.formatted(property, ServerAddresses.SINGLE_INSTANCE));
	}

	/**
	 * Returns the URL of Spring Boot's DataSource, which is empty if it is not set. The
	 * bean itself does not exist yet when the instance chooses its mode and its address.
	 */
	public static String databaseUrl(Environment environment) {
		Binder binder = Binder.get(environment);
		return String.valueOf(binder.bind("spring.datasource.hikari.jdbc-url", String.class)
			.orElseGet(() -> binder.bind("spring.datasource.url", String.class).orElse("")));
	}

	private static boolean isMissing(ClusterName name, Environment environment) {
		return name.isWanted(environment) && ServerAddresses.text(environment, name.addressProperty()).isEmpty();
	}

	/** Returns why database mode cannot be the default, or {@code null} if it can. */
	private static @Nullable String obstacle(Environment environment) {
		if (!SHARED_DATABASE.matcher(databaseUrl(environment).strip()).lookingAt()) {
			return "spring.datasource.url does not name a PostgreSQL, MySQL, MariaDB or H2 server";
		}
		String cluster = clusterName(environment);
		if (cluster.isEmpty()) {
			return APPLICATION_NAME + " is not set";
		}
		// An address with a number after "database:" is a host name with a port.
		return (cluster.matches(ServerAddresses.DATABASE_NAME) && !cluster.matches("\\d+")) ? null
				: APPLICATION_NAME + " is not a valid name for a cluster";
	}

	/** Returns the name of the cluster that is named after the application. */
	public static String clusterName(Environment environment) {
		String application = Binder.get(environment).bind(APPLICATION_NAME, String.class).orElse("");
		return String.valueOf(application).strip().replaceAll("\\s+", "-");
	}

}
