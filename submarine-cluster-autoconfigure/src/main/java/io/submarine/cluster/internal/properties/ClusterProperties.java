package io.submarine.cluster.internal.properties;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterStartException;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties for a cluster. The integrations declare their properties in
 * separate records. Advanced settings that have no property are in
 * {@code ClusterOptions}.
 *
 * @param enabled Whether this instance takes part in the cluster.
 * @param role Role of this instance. With a server list, 'auto' makes the instance a
 * server if exactly one listed address belongs to this machine, and a client otherwise.
 * With 'server', startup fails if the instance is not one of the listed servers. In
 * database mode, both 'auto' and 'server' make the instance a server. With 'client', the
 * instance is always a client.
 * @param self Address at which other instances reach this instance. With a server list,
 * it selects which of the listed servers this instance is, and is required if several or
 * none of the listed addresses belong to this machine. In database mode, it defaults to
 * an address of this machine.
 * @param bindAddress Host name or IP address, optionally followed by a port, on which
 * this server listens. Defaults to this server's listed address. Not used in database
 * mode. Specify a port only if the port in 'submarine.server.addr' or
 * 'submarine.cluster.self' is forwarded to a different port, as with Docker's published
 * ports.
 * @param dataDir Directory in which this server stores its data. It must not be shared
 * with another instance. Defaults to a subdirectory of '${user.home}/.submarine-cluster'.
 * @param restoreFrom Backup file, or data directory of a stopped server, from which a new
 * cluster restores its initial data. Ignored if any listed server already has data. In
 * database mode, it applies only to the first bootstrap. The workbench cluster does not
 * inherit this property.
 * @param environment Name of the deployment environment, such as 'production'. Instances
 * with different environment names, or with and without a name, do not connect to each
 * other. A server records the name in its data directory and does not start if the name
 * changes. In database mode, the cluster records the name, and an instance with another
 * name does not start.
 * @param untestedJraftVersion Untested JRaft version that you accept at your own risk. A
 * server does not start with an untested version of JRaft on the class path unless this
 * property is set to that version.
 * @param minFreeDisk Minimum free disk space that a server needs in addition to the space
 * for a snapshot. Below this value, the server transfers Raft leadership to another
 * server. Below half of this value, the server rejects writes.
 * @param awaitQuorum Maximum time to wait for a Raft leader at startup. If there is no
 * leader after this time, the application fails to start. Set to 0 to start without
 * waiting.
 * @param startupTimeout Maximum time for which calls wait for the cluster while the
 * application is starting, for example in a PostConstruct method or an application
 * runner. The time is measured from the first such call. In database mode, the property
 * also limits the wait for a free database connection. Set to 0 to use only the operation
 * timeout.
 * @param onQuorumLoss Behavior while the cluster has no quorum. With 'degrade', local
 * reads still succeed but may return stale data. With 'refuse', all operations are
 * rejected.
 * @param operationTimeout Default timeout for a cluster operation, such as a read or a
 * write.
 * @param electionTimeout Time without contact with the Raft leader after which a server
 * starts a leader election. Use the same value on all servers.
 * @param stallTimeout Maximum time for which the disk or an internal thread of a server
 * may be unresponsive. After this time, the server closes the cluster port and restarts
 * within the running application, unless the other servers cannot work without its disk.
 * Defaults to 5 seconds or seven times the election timeout, whichever is longer.
 * @param heartbeatInterval Interval at which this instance sends heartbeats to the
 * cluster. Defaults to one third of the heartbeat timeout.
 * @param heartbeatTimeout Time without a heartbeat after which the cluster removes a
 * member and releases its locks. If you set the heartbeat interval, the timeout should be
 * at least three times as long.
 * @param database Settings for database mode.
 * @param member Identity and address with which a client registers as a member.
 * @param feed Retention limits of the change feed.
 * @param server Resource limits of a server.
 * @param events Settings for cluster events.
 * @param topics Settings for topics, which deliver messages without storing them.
 * @param jobs Settings for scheduled jobs that run on only one instance.
 * @param metadata Limits of the key-value store.
 * @param retryQueue Settings for the retry queue, which holds submitted changes until
 * they are committed.
 * @param sessions Size limits for HTTP sessions.
 * @param rateLimits Size limit for the buckets of rate limits.
 * @param tasks Limits for tasks.
 * @param security Authentication between instances with a server list.
 */
@ConfigurationProperties(ClusterProperties.PREFIX)
public record ClusterProperties(@DefaultValue("true") boolean enabled, @DefaultValue("auto") Role role,
		@Nullable String self, @Nullable String bindAddress, @Nullable Path dataDir, @Nullable Path restoreFrom,
		@Nullable String environment, @Nullable String untestedJraftVersion, @DefaultValue("64MB") DataSize minFreeDisk,
		@DefaultValue("0") Duration awaitQuorum, @DefaultValue("2m") Duration startupTimeout,
		@DefaultValue("degrade") OnQuorumLoss onQuorumLoss, @DefaultValue("5s") Duration operationTimeout,
		@DefaultValue("700ms") Duration electionTimeout, @Nullable Duration stallTimeout,
		@Nullable Duration heartbeatInterval, @DefaultValue("9s") Duration heartbeatTimeout,
		@DefaultValue Database database, @DefaultValue Member member, @DefaultValue Feed feed,
		@DefaultValue Server server, @DefaultValue Events events, @DefaultValue Topics topics, @DefaultValue Jobs jobs,
		@DefaultValue Metadata metadata, @DefaultValue RetryQueue retryQueue, @DefaultValue Sessions sessions,
		@DefaultValue RateLimits rateLimits, @DefaultValue Tasks tasks, @DefaultValue Security security) {

	public static final String PREFIX = "submarine.cluster";

	public ClusterProperties {
		self = StringUtils.hasText(self) ? self : null;
		bindAddress = StringUtils.hasText(bindAddress) ? bindAddress : null;
		environment = StringUtils.hasText(environment) ? environment : null;
		dataDir = expandHome(dataDir);
		restoreFrom = expandHome(restoreFrom);
		Bounds.atMostHours("heartbeat-timeout", heartbeatTimeout, 1);
		Bounds.atMostHours("heartbeat-interval", heartbeatInterval, 1);
		Bounds.atMostHours("election-timeout", electionTimeout, 1);
		Bounds.atMostHours("stall-timeout", stallTimeout, 24);
		Bounds.atMostHours("operation-timeout", operationTimeout, 24);
		Bounds.atMostHours("await-quorum", awaitQuorum, 24);
		Bounds.atMostHours("jobs.max-delay", jobs.maxDelay(), 24 * 366);
		Bounds.atMostHours("jobs.long-run-threshold", jobs.longRunThreshold(), 24 * 366);
		Bounds.check(operationTimeout.toMillis() <= 0 || operationTimeout.toMillis() >= 100, "operation-timeout",
				operationTimeout.toMillis() + " ms", "be at least 100 ms",
				"Specify a duration with a unit, such as '10s'.");
		Bounds.check(
				startupTimeout.isZero()
						|| (startupTimeout.toSeconds() >= 1 && startupTimeout.compareTo(Duration.ofHours(1)) <= 0),
				"startup-timeout", startupTimeout, "be either 0 or between 1 second and 1 hour",
				"Specify a duration with a unit, such as '2m', or 0 if calls should not wait longer during startup.");
		if (heartbeatInterval == null && heartbeatTimeout.toSeconds() < 1) {
			throw new ClusterStartException(
					"%s.heartbeat-timeout is %s ms, so even a short pause would release the locks of this instance."
						.formatted(PREFIX, heartbeatTimeout.toMillis()),
					("Specify a duration with a unit, such as '9s'. If you need less than one second, also set "
							+ "%s.heartbeat-interval.")
						.formatted(PREFIX));
		}
	}

	/**
	 * Replaces a leading {@code ~}, which only a shell expands, unless the path exists as
	 * it is written and may therefore hold data.
	 */
	private static @Nullable Path expandHome(@Nullable Path path) {
		return (path != null && path.startsWith("~") && !Files.exists(path))
				? Path.of(System.getProperty("user.home"), path.toString().substring(1)) : path;
	}

	public Duration effectiveHeartbeatInterval() {
		return (this.heartbeatInterval != null) ? this.heartbeatInterval : this.heartbeatTimeout.dividedBy(3);
	}

	public enum Role {

		AUTO, SERVER, CLIENT

	}

	public enum OnQuorumLoss {

		DEGRADE, REFUSE

	}

	/**
	 * Settings for the tables in the application's database.
	 *
	 * @param initializeSchema Whether the library creates missing tables and upgrades
	 * outdated tables at startup. Outside of database mode, the only table is the outbox.
	 * Use 'never' if your migrations manage the tables.
	 */
	public record Database(@DefaultValue("always") InitializeSchema initializeSchema) {

		public enum InitializeSchema {

			ALWAYS, NEVER

		}

	}

	/**
	 * Identity and address with which a client registers as a member.
	 *
	 * @param id Member ID with which this instance registers if it is a client. By
	 * default, a new ID is generated at each startup.
	 * @param host Host at which other instances can reach this instance if it is a
	 * client. Defaults to the address to which the web server is bound or, if there is
	 * none, to the local address that this machine uses to reach the cluster.
	 * @param port Port at which other instances can reach this instance if it is a
	 * client. Defaults to the port of the web server.
	 */
	public record Member(@Nullable String id, @Nullable String host, @Nullable Integer port) {

		public Member {
			id = StringUtils.hasText(id) ? id : null;
			host = StringUtils.hasText(host) ? host : null;
		}

	}

	/**
	 * Retention limits of the change feed, from which watches and event listeners catch
	 * up after they were disconnected. A change takes effect when all servers have it.
	 *
	 * @param maxItems Maximum number of changes and events that the change feed retains
	 * so that disconnected watches and event listeners can catch up. A change takes
	 * effect when all servers have it.
	 * @param maxSize Maximum total size of the changes and events that the change feed
	 * retains. Defaults to one sixteenth of the smallest maximum heap size among the
	 * servers, up to 64MB. A change takes effect when all servers have it.
	 */
	public record Feed(@DefaultValue("100000") long maxItems, @Nullable DataSize maxSize) {

	}

	/**
	 * Resource limits of a server.
	 *
	 * @param maxConnections Maximum number of connections that a server accepts on the
	 * cluster port.
	 * @param maxConnectionsPerAddress Maximum number of connections that a server accepts
	 * from a single IP address. Instances behind the same NAT gateway share this limit.
	 * Connections from other servers are not counted.
	 * @param maxPendingWriteSize Maximum total size of the pending writes on the Raft
	 * leader. Defaults to one sixteenth of the leader's maximum heap size, up to 64MB.
	 * @param snapshotLogSize Size of the Raft log at which a server writes a snapshot
	 * without waiting for the snapshot interval. If four times the size of the last
	 * snapshot is larger, that size is used instead.
	 */
	public record Server(@DefaultValue("8192") int maxConnections, @DefaultValue("256") int maxConnectionsPerAddress,
			@Nullable DataSize maxPendingWriteSize, @DefaultValue("64MB") DataSize snapshotLogSize) {

	}

	/**
	 * Settings for cluster events.
	 *
	 * @param allowShutdown Whether other instances are allowed to shut down this instance
	 * by sending it a shutdown request.
	 */
	public record Events(@DefaultValue("false") boolean allowShutdown) {

	}

	/**
	 * Settings for topics.
	 *
	 * @param bufferSize Maximum size of the recent topic messages that a publishing
	 * instance, a server and the queue of a subscription each keep in memory. Must be at
	 * least 1MB. A message can use a quarter of this size, up to 4MB.
	 */
	public record Topics(@DefaultValue("4MB") DataSize bufferSize) {

		public Topics {
			Bounds.check(bufferSize.toMegabytes() >= 1, "topics.buffer-size", bufferSize, "be at least 1MB",
					"Specify a size with a unit, such as '4MB'.");
		}

	}

	/**
	 * Settings for scheduled jobs that run on only one instance.
	 *
	 * @param maxDelay Maximum delay with which a cron job catches up on a scheduled run
	 * that no instance could start on time. Only the most recent missed run is caught up.
	 * If that run is overdue by more than this delay, it is skipped and logged as missed.
	 * @param longRunThreshold Duration after which a run is reported as long-running in
	 * the log and in the console. The run is not interrupted.
	 * @param maxConcurrentRuns Maximum number of jobs registered with ClusterScheduler
	 * that run at the same time on one instance. Further jobs wait. The default is lower
	 * than the default size of Spring Boot's connection pool.
	 */
	public record Jobs(@DefaultValue("15m") Duration maxDelay, @DefaultValue("15m") Duration longRunThreshold,
			@DefaultValue("8") int maxConcurrentRuns) {

		public Jobs {
			Bounds.check(maxConcurrentRuns >= 1 && maxConcurrentRuns <= 1000, "jobs.max-concurrent-runs",
					maxConcurrentRuns, "be from 1 to 1000",
					"Set the property to the number of jobs that your database can serve at the same time.");
			Bounds.check(longRunThreshold.compareTo(Duration.ZERO) > 0, "jobs.long-run-threshold", longRunThreshold,
					"be positive",
					"Set the property to a duration that is longer than a normal run of your slowest job.");
			Bounds.check(!maxDelay.isNegative(), "jobs.max-delay", maxDelay, "not be negative",
					"Set the property to a positive duration, or to 0 if jobs should not catch up on missed runs.");
		}

	}

	/**
	 * Limits of the key-value store. A change takes effect when all servers have it.
	 *
	 * @param maxValueSize Maximum size of a single value in the key-value store. Cannot
	 * be set higher than 1MB.
	 * @param maxStoreSize Maximum amount of memory that all entries in the key-value
	 * store can use together. Defaults to one quarter of the smallest maximum heap size
	 * among the servers, up to 256MB.
	 * @param maxLeases Maximum number of leases in the cluster. Each member registration
	 * and each client session uses one lease, and an instance that uses locks needs one
	 * more.
	 */
	public record Metadata(@DefaultValue("64KB") DataSize maxValueSize, @Nullable DataSize maxStoreSize,
			@DefaultValue("100000") int maxLeases) {

	}

	/**
	 * Settings for the retry queue, which holds submitted changes until they are
	 * committed.
	 *
	 * @param maxSize Maximum total size of the submitted changes that can wait in the
	 * retry queue to be committed. Defaults to one sixteenth of the maximum heap size, up
	 * to 16MB.
	 */
	public record RetryQueue(@Nullable DataSize maxSize) {

	}

	/**
	 * Size limits for HTTP sessions.
	 *
	 * @param maxSize Maximum amount of memory for the sessions of authenticated users.
	 * Near the limit, logins are rejected. Defaults to half of the maximum store size,
	 * and is additional to it. A change takes effect when all servers have it.
	 * @param anonymousMaxSize Maximum amount of memory for sessions without an
	 * authenticated user. When the limit is reached, sessions are evicted. Defaults to
	 * half of the maximum store size, and is additional to it. A change takes effect when
	 * all servers have it.
	 */
	public record Sessions(@Nullable DataSize maxSize, @Nullable DataSize anonymousMaxSize) {

	}

	/**
	 * Size limit for the buckets of rate limits.
	 *
	 * @param maxSize Maximum amount of memory for buckets. When the limit is reached,
	 * buckets are evicted and only their consumption is retained. Defaults to one eighth
	 * of the maximum store size, and is additional to it. A change takes effect when all
	 * servers have it.
	 */
	public record RateLimits(@Nullable DataSize maxSize) {

	}

	/**
	 * Limits for tasks.
	 *
	 * @param maxSize Maximum memory usage of all tasks, in addition to the key-value
	 * store. When it is reached, new tasks are rejected. Defaults to a quarter of
	 * submarine.cluster.metadata.max-store-size.
	 * @param sharedRuns Number of threads on each instance that all task types without a
	 * concurrency share. Each such type also has one thread of its own, and uses up to
	 * three shared threads. Defaults to half the size of the application's connection
	 * pool, or to 5 if that size is unknown. Without a data source, there is no limit.
	 */
	public record Tasks(@Nullable DataSize maxSize, @Nullable Integer sharedRuns) {

		public Tasks {
			if (sharedRuns != null) {
				Bounds.check(sharedRuns >= 0, "tasks.shared-runs", sharedRuns, "not be negative",
						"Set the property to the number of database connections that tasks may share.");
			}
		}

		/** Binds the properties for a context whose cluster can belong to its parent. */
		public static Tasks of(Environment environment) {
			return Binder.get(environment).bindOrCreate(PREFIX + ".tasks", Tasks.class);
		}

	}

	/**
	 * Authentication between instances.
	 *
	 * @param mode How instances authenticate each other. Use 'mtls' for mutual TLS,
	 * 'secret' for a shared secret, or 'none' to disable authentication. With 'auto',
	 * mutual TLS is used if certificates are configured, and otherwise a shared secret.
	 * If no secret is configured, one is generated in '${user.home}/.submarine-cluster',
	 * and a server can listen only on a loopback address. All instances must use the same
	 * method.
	 * @param secret Shared secrets with which instances authenticate each other. Each
	 * secret must have at least 32 characters, all from the standard or URL-safe Base64
	 * alphabet. Two instances can connect if they have at least one secret in common.
	 * @param secretFile File that contains shared secrets, one per line. Lines that start
	 * with '#' are comments. Changes to the file take effect without a restart.
	 * @param ssl Certificates for mutual TLS.
	 */
	public record Security(@DefaultValue("auto") Mode mode, @DefaultValue List<String> secret,
			@Nullable Path secretFile, @DefaultValue Ssl ssl) {

		public Security {
			secretFile = expandHome(secretFile);
		}

		@Override
		public String toString() {
			return "Security[mode=%s, secrets=%s, secretFile=%s, ssl=%s]".formatted(this.mode, this.secret.size(),
					this.secretFile, this.ssl);
		}

		public enum Mode {

			AUTO, MTLS, SECRET, NONE

		}

		/**
		 * Certificates for mutual TLS.
		 *
		 * @param bundle Name of the SSL bundle that contains the certificate of this
		 * instance and the trusted certificate authorities.
		 * @param serverNames Host names that identify a certificate as belonging to a
		 * server, such as '*.example.com'. Defaults to each server's host in the server
		 * list.
		 */
		public record Ssl(@Nullable String bundle, @DefaultValue List<String> serverNames) {

			public Ssl {
				bundle = StringUtils.hasText(bundle) ? bundle : null;
			}

		}

	}

}
