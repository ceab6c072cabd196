package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.util.function.Supplier;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.retry.RetryQueueSettings;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.InstanceMode;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.member.HeartbeatSettings;
import io.submarine.cluster.internal.member.UsageSampler;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.ClusterProperties.OnQuorumLoss;
import io.submarine.cluster.internal.properties.RaftModule;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.server.sql.LogSettings;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.setup.ApplicationDatabase;
import io.submarine.cluster.internal.setup.ClusterCloser;
import io.submarine.cluster.internal.setup.LocalData;
import io.submarine.cluster.internal.setup.ModeSetup;
import io.submarine.cluster.internal.sqllog.ClusterTables;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.test.TestHooks;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.unit.DataSize;

/**
 * Converts the {@link ClusterProperties} and {@link ClusterOptions} of a cluster into the
 * settings objects of the core module. An invalid value is reported as a
 * {@link ClusterStartException}.
 */
record EngineSettings(ClusterName name, ProcessRole role, ClusterProperties properties, ClusterOptions options,
		ModeSetup setup, ConfigurableApplicationContext context) {

	private static final DataSize MAX_VALUE_SIZE = DataSize.ofMegabytes(1);

	/**
	 * Creates the mode. The {@code directory} is the server's data directory, or
	 * {@code null} if this instance has none.
	 */
	InstanceMode mode(@Nullable Path directory, String clientName, LocalData local, ClusterCloser closer) {
		return this.setup.createMode(
				() -> new ServerListMode(this.name, this.role, this.properties, this.setup, this).create(directory),
				(tables) -> InstanceMode.withDatabase(log(clientName),
						new ClusterTables(TestHooks.of(this.context).decorate(tables.store()), tables.earlier(),
								tables.guard())),
				new ApplicationDatabase(this.name, this.context.getBeanFactory(), this.context.getEnvironment(),
						ClusterDataSource.class),
				local, closer);
	}

	private LogSettings log(String clientName) {
		return checked(() -> new LogSettings(this.role.cluster(), this.setup.displayName(), self(),
				this.role.server() ? null : clientName, limits(), Runtime.getRuntime().maxMemory(), writes(),
				inHeap("topics.buffer-size", this.properties.topics().bufferSize()),
				this.properties.onQuorumLoss() == OnQuorumLoss.DEGRADE, this.properties.startupTimeout(),
				this.properties.restoreFrom(), this::readDirectory, FormatLevel.NEWEST));
	}

	private ClusterState readDirectory(Path directory, String cluster, boolean databaseMode) {
		RaftModule.require("Restoring the data directory " + directory,
				"set %s to a backup file".formatted(this.name.property("restore-from")));
		return ServerListMode.readDirectory(directory, cluster, databaseMode);
	}

	/**
	 * Creates the settings for the {@link ClusterInstance}. The {@code directory} is the
	 * server's data directory, or {@code null} if this instance has none.
	 */
	ClusterInstance.Settings instance(@Nullable Path directory, String clientName) {
		ClientSettings client = client((this.role.self() != null) ? this.role.self().toString() : clientName);
		return new ClusterInstance.Settings(this.role, client, this.options.registered, heartbeats(),
				() -> usage(directory), this.properties.awaitQuorum(), this.properties.startupTimeout(),
				this.properties.jobs().maxDelay(), this.properties.jobs().longRunThreshold(),
				this.properties.jobs().maxConcurrentRuns());
	}

	private ClientSettings client(String memberName) {
		return checked(() -> new ClientSettings(this.role.cluster(), this.setup.displayName(), memberName,
				this.setup.seeds(this.role), this.properties.operationTimeout(), ClientSettings.SESSION_TTL,
				DefaultLimits.limits().getMaxSessionWindow(), ClientSettings.STATUS_INTERVAL,
				ClientSettings.MAX_BACK_OFF, this.options.watchThreads, retryQueue(),
				this.properties.onQuorumLoss() == OnQuorumLoss.DEGRADE));
	}

	private RetryQueueSettings retryQueue() {
		DataSize size = this.properties.retryQueue().maxSize();
		return new RetryQueueSettings(RetryQueueSettings.DEFAULT.maxSubmissions(),
				(size != null) ? inHeap("retry-queue.max-size", size) : RetryQueueSettings.DEFAULT.maxBytes(),
				RetryQueueSettings.DEFAULT.drainTimeout());
	}

	private HeartbeatSettings heartbeats() {
		return checked(() -> new HeartbeatSettings(this.properties.effectiveHeartbeatInterval(),
				this.properties.heartbeatTimeout(), this.properties.operationTimeout()));
	}

	/**
	 * Creates the sampler for this instance's resource usage. The caller must close it.
	 */
	private UsageSampler usage(@Nullable Path directory) {
		return new UsageSampler(this.properties.effectiveHeartbeatInterval(), UsageSampler.WINDOW, directory);
	}

	ClusterEventTemplate.Settings listeners(boolean virtualThreads, ObservationRegistry observations) {
		return checked(() -> new ClusterEventTemplate.Settings(this.options.listenerBackOff,
				this.options.listenerShutdownTimeout, virtualThreads, this.properties.operationTimeout(),
				observations));
	}

	ServerAddress self() {
		return (this.role.self() != null) ? this.role.self() : ServerAddresses.EMBEDDED;
	}

	Limits limits() {
		ClusterProperties.Metadata metadata = this.properties.metadata();
		if (metadata.maxValueSize().compareTo(MAX_VALUE_SIZE) > 0) {
			throw new IllegalArgumentException(
					"%s is %s, but must not exceed %s because the key-value store is designed for small values"
						.formatted(this.name.property("metadata.max-value-size"), metadata.maxValueSize(),
								MAX_VALUE_SIZE));
		}
		return Limits.newBuilder()
			.setMaxValueBytes(positive("metadata.max-value-size", metadata.maxValueSize().toBytes()))
			.setMaxStoreBytes(inHeap("metadata.max-store-size", metadata.maxStoreSize()))
			.setMaxTransactionOperations(DefaultLimits.limits().getMaxTransactionOperations())
			.setMaxLeases((int) upTo(10_000_000, "metadata.max-leases", metadata.maxLeases()))
			.setFeedMaxItems(upTo(100_000_000, "feed.max-items", this.properties.feed().maxItems()))
			.setFeedMaxBytes(inHeap("feed.max-size", this.properties.feed().maxSize()))
			.setSessionsBytes(inHeap("sessions.max-size", this.properties.sessions().maxSize()))
			.setAnonymousSessionsBytes(
					inHeap("sessions.anonymous-max-size", this.properties.sessions().anonymousMaxSize()))
			.setRateLimitsBytes(inHeap("rate-limits.max-size", this.properties.rateLimits().maxSize()))
			.setTasksBytes(inHeap("tasks.max-size", this.properties.tasks().maxSize()))
			.setMaxSessionWindow(DefaultLimits.limits().getMaxSessionWindow())
			.build();
	}

	GroupCommit.Limits writes() {
		DataSize pending = this.properties.server().maxPendingWriteSize();
		return new GroupCommit.Limits(GroupCommit.Limits.DEFAULT.maxPending(),
				(pending != null) ? inHeap("server.max-pending-write-size", pending)
						: GroupCommit.Limits.DEFAULT.maxPendingBytes(),
				GroupCommit.Limits.DEFAULT.maxBatchBytes(), GroupCommit.Limits.DEFAULT.maxInFlight());
	}

	/** Returns a limit for memory in bytes, or 0 if it is not set. */
	long inHeap(String setting, @Nullable DataSize value) {
		long heap = Runtime.getRuntime().maxMemory();
		if (value != null && value.toBytes() > heap) {
			throw new IllegalArgumentException(
					"%s is %s MB, but this data is kept in memory, and the maximum heap size is only %s MB"
						.formatted(this.name.property(setting), value.toMegabytes(), heap >> 20));
		}
		return (value != null) ? positive(setting, value.toBytes()) : 0;
	}

	long upTo(long max, String setting, long value) {
		if (value > max) {
			throw new IllegalArgumentException(
					"%s is %s, but must not exceed %s".formatted(this.name.property(setting), value, max));
		}
		return positive(setting, value);
	}

	private long positive(String setting, long value) {
		if (value < 1) {
			throw new IllegalArgumentException(
					"%s is %s, but must be positive".formatted(this.name.property(setting), value));
		}
		return value;
	}

	<T> T checked(Supplier<T> settings) {
		try {
			return settings.get();
		}
		catch (IllegalArgumentException ex) {
			throw new ClusterStartException(
					"The configuration of cluster %s is invalid: %s".formatted(this.setup.displayName(),
							ex.getMessage()),
					("Correct the property under %s. If the value was set by a ClusterCustomizer bean, "
							+ "correct that bean.")
						.formatted(ClusterProperties.PREFIX),
					ex);
		}
	}

}
