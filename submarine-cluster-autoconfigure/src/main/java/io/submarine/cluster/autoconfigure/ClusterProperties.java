package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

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
 * address belongs to this machine.
 * @param self Address of this process in the list of servers, needed if several listed
 * addresses belong to this machine, or none does.
 * @param bindAddress Address that the cluster port listens on, without a port; by default
 * the host of this server's address in the list.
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
 * before it fails to start; 0 to not wait.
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
 * @param events Events.
 * @param client Connection of this process to the cluster.
 * @param metadata Limits of the stored data.
 * @param retryQueue Queue of submitted changes.
 * @param security Authentication of members.
 */
@ConfigurationProperties(ClusterProperties.PREFIX)
record ClusterProperties(@DefaultValue("true") boolean enabled, @DefaultValue("auto") Role role, @Nullable String self,
		@Nullable String bindAddress, @Nullable Path dataDir, @Nullable Path restoreFrom, @Nullable String environment,
		@Nullable String untestedJraftVersion, @DefaultValue("256MB") DataSize minFreeDisk,
		@DefaultValue("0") Duration awaitQuorum, @DefaultValue("degrade") OnQuorumLoss onQuorumLoss,
		@DefaultValue("5s") Duration operationTimeout, @DefaultValue("700ms") Duration electionTimeout,
		@Nullable Duration stallTimeout, @DefaultValue("3s") Duration heartbeatInterval,
		@DefaultValue("9s") Duration heartbeatTimeout, @DefaultValue List<String> caches, @DefaultValue Events events,
		@DefaultValue Client client, @DefaultValue Metadata metadata, @DefaultValue RetryQueue retryQueue,
		@DefaultValue Security security) {

	static final String PREFIX = "submarine.cluster";

	ClusterProperties {
		self = StringUtils.hasText(self) ? self : null;
		environment = StringUtils.hasText(environment) ? environment : null;
	}

	enum Role {

		AUTO, SERVER, CLIENT

	}

	enum OnQuorumLoss {

		DEGRADE, REFUSE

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
	 */
	record RetryQueue(@Nullable Path journal) {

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

		}

	}

}
