package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.submarine.cluster.internal.node.ClusterStartException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * What users set for a cluster. {@link ClusterOptions} has the rest.
 *
 * @param enabled Whether this process takes part in the cluster.
 * @param role Role of this process: 'server' requires that it is one of the listed
 * servers, 'client' makes it a client, 'auto' makes it a server if exactly one listed
 * address belongs to this machine, or if the servers are given by a DNS name.
 * @param self Address of this process in the list of servers, needed if several listed
 * addresses belong to this machine, or none does. With a DNS name, the address under
 * which other instances reach this one; by default that of this machine.
 * @param voters With a DNS name: number of instances that vote, if there are as many; the
 * value of the leader counts.
 * @param zone With a DNS name: machine or zone of this instance, so that new voters are
 * taken from different ones.
 * @param ephemeral Whether an instance that has left the DNS name never returns with its
 * disk, as in a Kubernetes Deployment. The remaining instances then continue without a
 * majority that is gone.
 * @param bootstrapDelay With a DNS name: time for which all instances must have run
 * before they begin or recover a cluster. With the longest time for which the DNS caches
 * an answer, an instance never mistakes a former owner of its address for itself.
 * @param bindAddress Address that the cluster port listens on, without a port; by default
 * the host of this server's address in the server list, and all interfaces with a DNS
 * name.
 * @param dataDir Directory for the data of this server, which no other process may use;
 * by default below '${user.home}/.submarine-cluster'.
 * @param restoreFrom Backup file, or data directory of a stopped server, with which a new
 * cluster begins; not used while any listed server has data, and not inherited by the
 * workbench cluster.
 * @param environment Name of the environment, such as 'production': processes with
 * different names do not connect, and a server keeps the name with its data.
 * @param untestedJraftVersion Version of JRaft with which a server starts although it is
 * not tested.
 * @param minFreeDisk Minimum free disk space in addition to that for a snapshot: below
 * it, this server hands over leadership; below half of it, it rejects writes.
 * @param awaitQuorum Maximum time that the application waits for a leader at startup
 * before it fails to start; 0 to not wait. An instance under a DNS name always waits for
 * up to two heartbeat timeouts and the bootstrap delay, but then starts without a leader.
 * @param onQuorumLoss What to do while the quorum is lost: 'degrade' allows local reads,
 * 'refuse' rejects all calls.
 * @param operationTimeout Default timeout of a call.
 * @param electionTimeout Time without contact to the leader after which a server starts
 * an election; the same on all servers.
 * @param stallTimeout Time for which the disk or a thread of a server may hang before the
 * server closes its port and starts again. By default 5s, or seven election timeouts if
 * that is more.
 * @param heartbeatInterval Time between two heartbeats of a member.
 * @param heartbeatTimeout Time without a heartbeat after which a member is removed and
 * its locks are free; best at least three times the interval.
 * @param caches Names of local Spring caches whose evictions and updates evict the entry
 * on all other instances.
 * @param member What a client registers as.
 * @param discovery Bridge to the service discovery of Spring Cloud.
 * @param feed Changes and events that the cluster keeps for readers that were
 * disconnected.
 * @param server Limits of a server.
 * @param events Events.
 * @param jobs Scheduled jobs that run on one instance.
 * @param client Connection of this process to the cluster.
 * @param metadata Limits of the stored data.
 * @param retryQueue Queue of submitted changes.
 * @param security Authentication of members.
 */
@ConfigurationProperties(ClusterProperties.PREFIX)
record ClusterProperties(@DefaultValue("true") boolean enabled, @DefaultValue("auto") Role role, @Nullable String self,
		@DefaultValue("3") int voters, @Nullable String zone, @DefaultValue("false") boolean ephemeral,
		@DefaultValue("0") Duration bootstrapDelay, @Nullable String bindAddress, @Nullable Path dataDir,
		@Nullable Path restoreFrom, @Nullable String environment, @Nullable String untestedJraftVersion,
		@DefaultValue("256MB") DataSize minFreeDisk, @DefaultValue("0") Duration awaitQuorum,
		@DefaultValue("degrade") OnQuorumLoss onQuorumLoss, @DefaultValue("5s") Duration operationTimeout,
		@DefaultValue("700ms") Duration electionTimeout, @Nullable Duration stallTimeout,
		@DefaultValue("3s") Duration heartbeatInterval, @DefaultValue("9s") Duration heartbeatTimeout,
		@DefaultValue List<String> caches, @DefaultValue Member member, @DefaultValue Discovery discovery,
		@DefaultValue Feed feed, @DefaultValue Server server, @DefaultValue Events events, @DefaultValue Jobs jobs,
		@DefaultValue Client client, @DefaultValue Metadata metadata, @DefaultValue RetryQueue retryQueue,
		@DefaultValue Security security) {

	static final String PREFIX = "submarine.cluster";

	ClusterProperties {
		self = StringUtils.hasText(self) ? self : null;
		zone = StringUtils.hasText(zone) ? zone : null;
		environment = StringUtils.hasText(environment) ? environment : null;
	}

	enum Role {

		AUTO, SERVER, CLIENT

	}

	enum OnQuorumLoss {

		DEGRADE, REFUSE

	}

	/**
	 * What a client registers as.
	 *
	 * @param id Id of this process as a member; by default a new one at each start.
	 * @param host Host under which other members reach this process; by default the
	 * address of its web server, or the one from which this machine reaches the cluster.
	 * @param port Port under which other members reach this process; by default the port
	 * of its web server.
	 */
	record Member(@Nullable String id, @Nullable String host, @Nullable Integer port) {

		Member {
			id = StringUtils.hasText(id) ? id : null;
			host = StringUtils.hasText(host) ? host : null;
		}

	}

	/**
	 * Bridge to the service discovery of Spring Cloud.
	 *
	 * @param enabled Whether members are service instances for Spring Cloud, if that
	 * library is present.
	 * @param shutdownDelay Time for which a stopping instance still serves requests after
	 * it has left the cluster, so that its callers learn of that first.
	 */
	record Discovery(@DefaultValue("true") boolean enabled, @DefaultValue("1s") Duration shutdownDelay) {

		Discovery {
			if (shutdownDelay.isNegative()) {
				throw new ClusterStartException(
						"%s.discovery.shutdown-delay is %s, but must not be negative".formatted(PREFIX, shutdownDelay),
						"Set it to 0 to stop without a delay.");
			}
		}

	}

	/**
	 * Changes and events that the cluster keeps for readers that were disconnected. The
	 * leader's values apply to the whole cluster.
	 *
	 * @param maxItems Maximum number of changes and events that the cluster keeps for
	 * watches and listeners that were disconnected.
	 * @param maxSize Maximum size of these changes and events; by default a sixteenth of
	 * the smallest heap among the servers, and at most 64MB.
	 */
	record Feed(@DefaultValue("100000") long maxItems, @Nullable DataSize maxSize) {

	}

	/**
	 * Limits of a server.
	 *
	 * @param maxConnections Maximum number of connections to the cluster port.
	 * @param maxConnectionsPerAddress Maximum number of connections from one IP address,
	 * which all processes behind a network address translation share; those of servers do
	 * not count.
	 * @param maxPendingWrites Maximum number of writes that wait in the leader, which
	 * rejects further ones.
	 * @param maxPendingWriteSize Maximum size of all writes that wait in the leader; by
	 * default a sixteenth of its heap, and at most 64MB.
	 * @param snapshotLogSize Size of the log after which a server writes a snapshot
	 * early; four times the size of the last snapshot if that is more.
	 */
	record Server(@DefaultValue("8192") int maxConnections, @DefaultValue("256") int maxConnectionsPerAddress,
			@DefaultValue("10000") int maxPendingWrites, @Nullable DataSize maxPendingWriteSize,
			@DefaultValue("64MB") DataSize snapshotLogSize) {

	}

	/**
	 * Events.
	 *
	 * @param allowShutdown Whether other members may stop this process by sending it a
	 * shutdown request.
	 */
	record Events(@DefaultValue("false") boolean allowShutdown) {

	}

	/**
	 * Scheduled jobs that run on one instance.
	 *
	 * @param maxDelay Maximum delay with which the last time of a cron job is made up
	 * when no instance could run it; an older time is logged as missed.
	 */
	record Jobs(@DefaultValue("15m") Duration maxDelay) {

		Jobs {
			if (maxDelay.isNegative()) {
				throw new ClusterStartException(
						"%s.jobs.max-delay is %s, but must not be negative".formatted(PREFIX, maxDelay),
						"Set it to 0 to make up no time.");
			}
		}

	}

	/**
	 * Connection of this process to the cluster.
	 *
	 * @param maxPending Maximum number of writes in flight for each process; the value of
	 * the leader limits all processes.
	 */
	record Client(@DefaultValue("1024") int maxPending) {

	}

	/**
	 * Limits of the stored data. The leader's values apply to the whole cluster.
	 *
	 * @param maxValueSize Maximum size of a value; at most 1MB.
	 * @param maxStoreSize Maximum memory for all entries; by default a quarter of the
	 * smallest heap among the servers, and at most 256MB.
	 * @param maxTransactionOperations Maximum number of operations, and of conditions, in
	 * a transaction.
	 * @param maxLeases Maximum number of leases, of which each member and each client
	 * takes one, and one more if it uses locks.
	 */
	record Metadata(@DefaultValue("64KB") DataSize maxValueSize, @Nullable DataSize maxStoreSize,
			@DefaultValue("128") int maxTransactionOperations, @DefaultValue("100000") int maxLeases) {

	}

	/**
	 * Queue of submitted changes.
	 *
	 * @param journal Directory for a journal that keeps submitted changes when the
	 * process ends, and that no other process may use; by default they are kept in
	 * memory.
	 * @param maxSubmissions Maximum number of submitted changes that wait to be
	 * committed.
	 * @param maxSize Maximum size of all submitted changes that wait to be committed; by
	 * default a sixteenth of the heap, and at most 16MB.
	 */
	record RetryQueue(@Nullable Path journal, @DefaultValue("10000") int maxSubmissions, @Nullable DataSize maxSize) {

	}

	/**
	 * Authentication of members.
	 *
	 * @param mode How members authenticate, the same for all: 'mtls' by certificates,
	 * 'secret' by a shared secret, 'none' not at all, 'auto' by what is configured,
	 * certificates first.
	 * @param secret Shared secrets of at least 16 characters, of which any two members
	 * need one in common.
	 * @param secretFile File with shared secrets, one in each line, whose changes apply
	 * without a restart.
	 * @param ssl Certificates.
	 */
	record Security(@DefaultValue("auto") Mode mode, @DefaultValue List<String> secret, @Nullable Path secretFile,
			@DefaultValue Ssl ssl) {

		@Override
		public String toString() {
			return "Security[mode=%s, secrets=%s, secretFile=%s, ssl=%s]".formatted(this.mode, this.secret.size(),
					this.secretFile, this.ssl);
		}

		enum Mode {

			AUTO, MTLS, SECRET, NONE

		}

		/**
		 * Certificates.
		 *
		 * @param bundle SSL bundle with the certificate of this process and the trusted
		 * authorities.
		 * @param serverNames Host names in the certificates of servers, such as
		 * '*.example.com'; by default each server's host in the list of servers.
		 */
		record Ssl(@Nullable String bundle, @DefaultValue List<String> serverNames) {

			Ssl {
				bundle = StringUtils.hasText(bundle) ? bundle : null;
			}

		}

	}

}
