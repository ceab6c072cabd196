package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.util.List;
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
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.LockTrust;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.server.replicated.ServerSettings;
import io.submarine.cluster.internal.server.sql.LogSettings;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.setup.ApplicationDatabase;
import io.submarine.cluster.internal.setup.ClusterCloser;
import io.submarine.cluster.internal.setup.ClusterSecurity;
import io.submarine.cluster.internal.setup.LocalData;
import io.submarine.cluster.internal.setup.ModeSetup;
import io.submarine.cluster.internal.sqllog.ClusterTables;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.test.TestHooks;
import io.submarine.cluster.internal.transport.LinkSettings;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.ssl.SslBundles;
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

	private static final int VALUES_PER_MESSAGE = 128;

	private static final int MAX_CONNECTIONS = 1_000_000;

	/**
	 * Creates the mode. The {@code directory} is the server's data directory, or
	 * {@code null} if this instance has none.
	 */
	InstanceMode mode(@Nullable Path directory, String clientName, LocalData local, ClusterCloser closer) {
		return this.setup.createMode(() -> withServerList(directory),
				(tables) -> InstanceMode.withDatabase(log(clientName),
						new ClusterTables(TestHooks.of(this.context).decorate(tables.store()), tables.earlier(),
								tables.guard())),
				new ApplicationDatabase(this.name, this.context.getBeanFactory(), this.context.getEnvironment(),
						ClusterDataSource.class),
				local, closer);
	}

	private InstanceMode withServerList(@Nullable Path directory) {
		TransportSettings transport = transport();
		return InstanceMode.withServerList((directory != null) ? server(directory) : null, transport);
	}

	private LogSettings log(String clientName) {
		return checked(() -> new LogSettings(this.role.cluster(), this.setup.displayName(), self(),
				this.role.server() ? null : clientName, limits(), Runtime.getRuntime().maxMemory(), writes(),
				inHeap("topics.buffer-size", this.properties.topics().bufferSize()),
				this.properties.onQuorumLoss() == OnQuorumLoss.DEGRADE, this.properties.startupTimeout(),
				this.properties.restoreFrom(), FormatLevel.NEWEST));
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

	private ServerSettings server(Path directory) {
		return checked(() -> new ServerSettings(this.role.cluster(), this.setup.displayName(), self(),
				this.setup.seeds(this.role), directory, bind(self()), this.properties.electionTimeout(),
				this.properties.stallTimeout(), LockTrust.of(this.properties.heartbeatTimeout()),
				this.properties.onQuorumLoss() == OnQuorumLoss.DEGRADE, limits(),
				inHeap("topics.buffer-size", this.properties.topics().bufferSize()), snapshots(), writes(),
				this.properties.minFreeDisk().toBytes(), this.properties.restoreFrom(), this.options::applyTo));
	}

	private SnapshotPolicy.Triggers snapshots() {
		return new SnapshotPolicy.Triggers(SnapshotPolicy.Triggers.DEFAULT.interval(),
				upTo(DataSize.ofGigabytes(64).toBytes(), "server.snapshot-log-size",
						this.properties.server().snapshotLogSize().toBytes()),
				SnapshotPolicy.Triggers.DEFAULT.replayCost());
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

	private TransportSettings transport() {
		ConnectionSecurity security = new ClusterSecurity(this.name, this.setup.displayName(),
				this.properties.security(), this.context.getBeanProvider(SslBundles.class).getIfAvailable(),
				this.role.server() ? bind(self()) : null)
			.forServerList(this.setup.seeds(this.role));
		return checked(() -> new TransportSettings(new PortLimits(messageBytes(),
				(int) upTo(MAX_CONNECTIONS, "server.max-connections-per-address",
						this.properties.server().maxConnectionsPerAddress()),
				(int) upTo(MAX_CONNECTIONS, "server.max-connections", this.properties.server().maxConnections())),
				LinkSettings.DEFAULT, TestHooks.of(this.context).decorate(security), this.properties.environment()));
	}

	ClusterEventTemplate.Settings listeners(boolean virtualThreads, ObservationRegistry observations) {
		return checked(() -> new ClusterEventTemplate.Settings(this.options.listenerBackOff,
				this.options.listenerShutdownTimeout, virtualThreads, this.properties.operationTimeout(),
				observations));
	}

	private ServerAddress self() {
		return (this.role.self() != null) ? this.role.self() : ServerAddresses.EMBEDDED;
	}

	private ServerAddress bind(ServerAddress self) {
		String bindAddress = this.role.bindAddress();
		try {
			if (bindAddress == null) {
				return self;
			}
			ServerAddress bind = ServerAddress.parse(bindAddress);
			if (!ServerAddresses.hasPort(bindAddress)) {
				return new ServerAddress(bind.host(), self.port());
			}
			if (bind.port() == 0) {
				throw new IllegalArgumentException(
						"port 0 is not allowed, because other instances could not know the port");
			}
			return bind;
		}
		catch (IllegalArgumentException ex) {
			throw new ClusterStartException(
					"The value of %s is invalid: %s".formatted(this.name.property("bind-address"), ex.getMessage()),
					("Specify a host name or IP address, such as '0.0.0.0' or '::'. To listen on another port than "
							+ "the one in %s, append that port, as in '0.0.0.0:6060' or '[::]:6060'.")
						.formatted(this.name.addressProperty()),
					ex);
		}
	}

	private Limits limits() {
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

	private GroupCommit.Limits writes() {
		DataSize pending = this.properties.server().maxPendingWriteSize();
		return new GroupCommit.Limits(GroupCommit.Limits.DEFAULT.maxPending(),
				(pending != null) ? inHeap("server.max-pending-write-size", pending)
						: GroupCommit.Limits.DEFAULT.maxPendingBytes(),
				GroupCommit.Limits.DEFAULT.maxBatchBytes(), GroupCommit.Limits.DEFAULT.maxInFlight());
	}

	/**
	 * Returns the maximum size of a network message. The limit leaves room for
	 * {@link #VALUES_PER_MESSAGE} values of the maximum size, up to 64 MB. It is never
	 * lower than the default, which a full batch of smaller writes needs.
	 */
	private int messageBytes() {
		long values = this.properties.metadata().maxValueSize().toBytes() * VALUES_PER_MESSAGE;
		long room = DataSize.ofMegabytes(1).toBytes();
		return (int) Math.max(PortLimits.DEFAULT.messageBytes(),
				Math.min(values + room, DataSize.ofMegabytes(64).toBytes()));
	}

	/** Returns a limit for memory in bytes, or 0 if it is not set. */
	private long inHeap(String setting, @Nullable DataSize value) {
		long heap = Runtime.getRuntime().maxMemory();
		if (value != null && value.toBytes() > heap) {
			throw new IllegalArgumentException(
					"%s is %s MB, but this data is kept in memory, and the maximum heap size is only %s MB"
						.formatted(this.name.property(setting), value.toMegabytes(), heap >> 20));
		}
		return (value != null) ? positive(setting, value.toBytes()) : 0;
	}

	private long upTo(long max, String setting, long value) {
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

	private <T> T checked(Supplier<T> settings) {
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
