package io.submarine.cluster.internal.setup;

import javax.sql.DataSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.check.DeploymentCheck;
import io.submarine.cluster.internal.instance.InstanceMode;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.jdbc.JdbcEarlierTables;
import io.submarine.cluster.internal.jdbc.JdbcLogStore;
import io.submarine.cluster.internal.jdbc.RestoreSignal;
import io.submarine.cluster.internal.jdbc.StoredClusters;
import io.submarine.cluster.internal.jdbc.TestRows;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.DefaultAddress;
import io.submarine.cluster.internal.properties.Deployed;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.sqllog.ClusterTables;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.test.IsolatedCluster;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Sets up a cluster whose log is stored in the application's database.
 */
public record DatabaseSetup(ClusterName name, String databaseName, Environment environment,
		ClusterProperties properties) implements ModeSetup {

	private static final Logger log = Loggers.get(DatabaseSetup.class);

	private static final int DEFAULT_WEB_PORT = 8080;

	/** H2 also keeps its file systems memFS, memLZF, nioMemFS and nioMemLZF in memory. */
	private static final Pattern IN_MEMORY = Pattern.compile("jdbc:h2:(file:)?(mem|nioMem)(FS|LZF)?:");

	private static final Pattern URL_HOST = Pattern
		.compile("jdbc[^/]*//(?:[^/?@]*@)?(\\[[^]]+]|[\\w.-]+)(?:[:/,?;]|$)");

	/** Returns the configured name, followed by the environment if one is set. */
	@Override
	public String displayName() {
		return this.databaseName + ((this.properties.environment() != null) ? "/" + this.properties.environment() : "");
	}

	@Override
	public ProcessRole role() {
		return ResolvedRoles.get(this.name, this.environment, this.properties,
				() -> resolver().resolve(this.properties.role(), this.properties.self(), boundAddress(),
						databaseHost(this.environment), webPort()));
	}

	@Override
	public boolean canInheritSelf(String self) {
		// The address is only an ID, so both clusters can use it.
		return true;
	}

	@Override
	public String clientHost() {
		return resolver().detectHost(databaseHost(this.environment));
	}

	@Override
	public @Nullable Path dataDirectory(ProcessRole role, LocalData local, ClusterCloser closer) {
		return PositionDirectory.claim(directory(), this.properties.dataDir() != null, closer);
	}

	private Path directory() {
		Path configured = this.properties.dataDir();
		return (configured != null) ? configured.resolve(this.name.cluster())
				: DataDirectoryChoice.defaultRoot(this.name.cluster())
					.resolve("database-" + DataDirectoryChoice.fileName(displayName()));
	}

	@Override
	public List<ServerAddress> seeds(ProcessRole role) {
		// The client reads this address as that of the server in its own process.
		return List.of(ServerAddresses.EMBEDDED);
	}

	@Override
	public InstanceMode createMode(Supplier<InstanceMode> withServerList,
			Function<ClusterTables, InstanceMode> withDatabase, ApplicationDatabase database, LocalData local,
			ClusterCloser closer) {
		boolean createSchema = this.properties.database()
			.initializeSchema() == ClusterProperties.Database.InitializeSchema.ALWAYS;
		JdbcLogStore store = new JdbcLogStore(rowKey(), createSchema, dataSource(database, closer),
				database::runInitializers, this.properties.startupTimeout(), Clock.SYSTEM);
		InMemoryClaim claim = closer.add(new InMemoryClaim(Path.of(directory() + ".in-memory")));
		store.checkUrlWith((url) -> checkEmbedded(url, claim));
		JdbcEarlierTables earlier = new JdbcEarlierTables(store, rowKey(), this.name.cluster(), Clock.SYSTEM);
		return withDatabase.apply(new ClusterTables(store, earlier,
				new DatabaseCreationGuard(this.name, rowKey(), this.environment,
						RestoreSignal.protecting(store, rowKey(), Clock.SYSTEM), new StoredClusters(store, earlier),
						local)));
	}

	private Supplier<DataSource> dataSource(ApplicationDatabase database, ClusterCloser closer) {
		String temporary = this.environment.getProperty(IsolatedCluster.TEMPORARY);
		if (temporary == null || !this.databaseName.startsWith(temporary)) {
			return database::dataSource;
		}
		// The bean cannot be looked up while the context is closing.
		AtomicReference<DataSource> used = new AtomicReference<>();
		closer.add(() -> Optional.ofNullable(used.get())
			.ifPresent((source) -> TestRows.delete(source, this.databaseName)));
		return () -> {
			DataSource source = database.dataSource();
			used.set(source);
			return source;
		};
	}

	private void checkEmbedded(String url, InMemoryClaim claim) {
		CloudPlatform platform = Deployed.cloudPlatform(this.environment);
		if (platform != null && url.matches("jdbc:h2:(?!tcp:|ssl:).*")) {
			throw new ClusterStartException(
					"Each instance on the cloud platform %s would form a separate cluster in its embedded database."
						.formatted(platform),
					"Set spring.datasource.url to a shared database. For one instance with its database in a file, set "
							+ "spring.main.cloud-platform=none.");
		}
		if (IN_MEMORY.matcher(url).lookingAt()) {
			// Spring Boot falls back to such a database if the URL has been forgotten.
			if (Deployed.isMarked(this.environment)) {
				throw new ClusterStartException(
						("The application runs from a jar, but cluster '%s' uses an in-memory database. Each instance "
								+ "would have its own locks, jobs and data, and would lose that data when it stops.")
							.formatted(displayName()),
						("Set spring.datasource.url to a shared database. If there is never more than one instance, "
								+ "set %s to '%s'.")
							.formatted(this.name.addressProperty(), ServerAddresses.SINGLE_INSTANCE));
			}
			if (!claim.acquire(url)) {
				throw new ClusterStartException(
						("Another instance of cluster '%s' on this machine is already using an in-memory database, which "
								+ "this instance cannot share. Each would have its own locks, jobs and data.")
							.formatted(displayName()),
						("Stop the other instance, or set spring.datasource.url to a shared database. If the instances "
								+ "should be independent, give each one a separate %s.")
							.formatted(this.name.property("data-dir")));
			}
			log.warn("Cluster '{}' uses an in-memory database, which no other process can join. All data is lost when "
					+ "this process exits. Set spring.datasource.url to a shared database.", displayName());
		}
	}

	/** Other instances can reach a web server only at the address that it is bound to. */
	private @Nullable String boundAddress() {
		String bound = this.properties.bindAddress();
		String web = this.environment.getProperty("server.address");
		return (bound == null && StringUtils.hasText(web)) ? web : bound;
	}

	/** Returns the port of the web server, or 0 if it is not known in advance. */
	private int webPort() {
		Binder binder = Binder.get(this.environment);
		boolean web = this.environment.getClass().getName().matches(".*(Servlet|ReactiveWeb)Environment");
		return web ? Math.max(0, binder.bind("server.port", Integer.class).orElse(DEFAULT_WEB_PORT)) : 0;
	}

	@Override
	public void warnOfMistakes(ProcessRole role, @Nullable Path data, LocalData local, DeploymentCheck deployment) {
		local.warnOfUnusedData(null);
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
		String key = this.name.cluster() + "/" + displayName();
		if (key.length() > JdbcLogStore.MAX_NAME_LENGTH) {
			throw new ClusterStartException(
					"The name '%s' of the cluster's rows is longer than %s characters."
						.formatted(StringUtils.truncate(key), JdbcLogStore.MAX_NAME_LENGTH),
					"Shorten the name in %s or %s.".formatted(this.name.addressProperty(),
							this.name.property("environment")));
		}
		return key;
	}

	private DatabaseRoleResolver resolver() {
		return new DatabaseRoleResolver(this.name, new LocalAddresses());
	}

	/**
	 * Returns the first host in the URL of the DataSource, or {@code null} if there is
	 * none.
	 */
	static @Nullable String databaseHost(Environment environment) {
		Matcher host = URL_HOST.matcher(DefaultAddress.databaseUrl(environment));
		return host.lookingAt() ? host.group(1) : null;
	}

}
