package io.submarine.cluster.internal.actuator.endpoint;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.integration.localstate.LocalStateReport;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.ReplicaView;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/**
 * {@link Endpoint @Endpoint} for inspecting and administering the clusters that this
 * instance belongs to.
 * <p>
 * Read operations also work during an outage. They do not expose keys, lock names or
 * stored values unless {@link ShowEntries} allows it. Write operations are disabled
 * unless you set {@code management.endpoint.cluster.access=unrestricted}.
 */
@Endpoint(id = "cluster", defaultAccess = Access.READ_ONLY)
public class ClusterEndpoint {

	private static final int DEFAULT_LIMIT = 100;

	private static final int MAX_LIMIT = 1000;

	private static final int MAX_PARAMETER_CHARS = 2048;

	private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

	private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(60);

	private final Map<String, ClusterParts> clusters = new LinkedHashMap<>();

	private final ShowEntries showEntries;

	private final @Nullable LocalStateReport localState;

	public ClusterEndpoint(Collection<ClusterParts> clusters, ShowEntries showEntries,
			@Nullable LocalStateReport localState) {
		this.localState = localState;
		this.showEntries = showEntries;
		clusters.forEach((parts) -> this.clusters.put(parts.cluster().name(), parts));
	}

	/**
	 * Returns the status of all clusters.
	 * @return the status of each cluster, keyed by cluster name
	 */
	@ReadOperation
	public OperationResponseBody clusters() {
		Map<String, ClusterDescriptors.Status> all = new LinkedHashMap<>();
		this.clusters.forEach((name, cluster) -> all.put(name, ClusterDescriptors.Status.of(cluster)));
		return new ClusterDescriptors.Clusters(all);
	}

	/**
	 * Returns the status of one cluster.
	 * @param cluster the name of the cluster
	 * @return the status of the cluster
	 */
	@ReadOperation
	public OperationResponseBody status(@Selector String cluster) {
		return look(cluster, "status", null, null, null, null);
	}

	/**
	 * Returns one part of this instance's local view of a cluster, such as the members or
	 * the locks.
	 * @param cluster the name of the cluster
	 * @param part one of status, servers, members, locations, jobs, tasks, locks,
	 * entries, tree, leases, queue, changes, incidents, quotas, local-state or limits
	 * @param limit the maximum number of items, from 1 to 1,000. The default is unlimited
	 * for members and 100 for all other parts.
	 * @param after the name, lease ID or revision after which the page starts
	 * @param prefix a prefix that the names of the returned members, jobs, locks or
	 * entries must start with
	 * @param search a text that the returned members, jobs, locks or entries must
	 * contain, ignoring case
	 * @return the requested part
	 */
	@ReadOperation
	public OperationResponseBody look(@Selector String cluster, @Selector String part, @Nullable Integer limit,
			@Nullable String after, @Nullable String prefix, @Nullable String search) {
		checkLengths(part, after, prefix, search);
		ClusterParts shown = cluster(this.clusters, cluster);
		Selection selection = Selection.of(prefix, search, after, limit(limit));
		NameFilter names = new NameFilter(this.showEntries == ShowEntries.NONE);
		return switch (part) {
			case "status" -> ClusterDescriptors.Status.of(shown);
			case "servers" -> ClusterDescriptors.Servers.of(shown);
			case "members" -> ClusterDescriptors.Members.of(shown, (limit != null) ? selection : selection.unlimited());
			case "locations" -> ClusterDescriptors.Locations.of(shown);
			case "jobs" -> JobPage.of(shown, selection, this.showEntries == ShowEntries.VALUES,
					Instant.ofEpochMilli(Clock.SYSTEM.wallMillis()));
			case "tasks" -> Tasks.types(shown.services());
			case "locks" -> ClusterDescriptors.Locks.of(services(shown, "locks").locks(), selection, names);
			case "entries" -> {
				checkEntriesAreShown();
				yield Entries.list(data(shown), selection, this.showEntries == ShowEntries.VALUES);
			}
			case "tree" -> {
				checkEntriesAreShown();
				yield Entries.tree(data(shown), selection);
			}
			case "leases" -> ClusterDescriptors.Leases.of(replica(shown),
					(after != null) ? number(after, "lease ID") : 0, selection.limit(), names);
			case "queue" -> ClusterDescriptors.Queue.of(shown.retryQueue().get());
			case "changes" -> ClusterDescriptors.Changes.of(data(shown),
					(after != null) ? number(after, "revision") : Long.MAX_VALUE, selection.limit(), names);
			case "incidents" ->
				ClusterDescriptors.Incidents.of(data(shown), Instant.ofEpochMilli(Clock.SYSTEM.wallMillis()));
			case "quotas" -> new ClusterDescriptors.Quotas(data(shown).quotas());
			case "local-state" -> ClusterDescriptors.LocalState.of(this.localState);
			case "limits" -> new ClusterDescriptors.Limits(replica(shown).limits());
			default -> throw new EndpointProblemException(404,
					("Unknown part '%s'. The available parts are status, servers, members, locations, jobs, tasks, locks, "
							+ "entries, tree, leases, queue, changes, incidents, quotas, local-state and limits.")
						.formatted(part));
		};
	}

	/**
	 * Returns a page of the tasks of one type, in the order of their IDs.
	 * @param cluster the name of the cluster
	 * @param part must be {@code tasks}
	 * @param state one of waiting, running, paused, failed or all
	 * @param type the type of the tasks
	 * @param limit the maximum number of tasks, from 1 to 1,000, by default 100
	 * @param after the ID after which the page starts
	 * @return the tasks
	 */
	@ReadOperation
	public OperationResponseBody tasks(@Selector String cluster, @Selector String part, @Selector String state,
			@Nullable String type, @Nullable Integer limit, @Nullable String after) {
		checkLengths(part, state, type, after);
		Services services = services(cluster(this.clusters, cluster), "tasks");
		if (!part.equals("tasks")) {
			throw new EndpointProblemException(404, "Only the part 'tasks' can be followed by a state.");
		}
		checkEntriesAreShown();
		return Tasks.list(services, required("type", type), state, Selection.of(null, null, after, limit(limit)),
				this.showEntries == ShowEntries.VALUES);
	}

	/**
	 * Retries, cancels or stops a task, or stops the run of a job.
	 * @param cluster the name of the cluster
	 * @param part the selector "tasks" or "jobs"
	 * @param action {@code stop}, or for a task also {@code retry} or {@code cancel}
	 * @param type the type of the task
	 * @param id the ID of the task
	 * @param job the name of the job
	 * @param token the token that the last run must still have, by default any
	 * @return a description of the result
	 */
	@WriteOperation
	public OperationResponseBody control(@Selector String cluster, @Selector String part, @Selector String action,
			@Nullable String type, @Nullable String id, @Nullable String job, @Nullable Long token) {
		checkLengths(part, action, type, id, job);
		Services services = services(cluster(this.clusters, cluster), "tasks");
		String operation = part + "/" + action;
		long expected = (token != null) ? token : 0;
		try {
			return new ClusterDescriptors.Done(cluster, operation, switch (operation) {
				case "jobs/stop" -> Tasks.stopJob(services, required("job", job), expected);
				case "tasks/retry", "tasks/cancel", "tasks/stop" -> {
					checkEntriesAreShown();
					yield Tasks.control(services, Action.valueOf(action.toUpperCase(Locale.ROOT)),
							required("type", type), required("id", id), expected);
				}
				default -> throw new EndpointProblemException(404,
						"Unknown operation '%s'. Use tasks/retry, tasks/cancel, tasks/stop or jobs/stop."
							.formatted(operation));
			});
		}
		catch (NotAppliedException ex) {
			throw (ex.reason() == Reason.INVALID_REQUEST)
					? new EndpointProblemException(409, String.valueOf(ex.getMessage()), ex) : ex;
		}
	}

	private static String required(String name, @Nullable String value) {
		if (value == null || value.isEmpty()) {
			throw new EndpointProblemException(400, "The parameter '%s' is missing.".formatted(name));
		}
		return value;
	}

	List<String> clusterNames() {
		return List.copyOf(this.clusters.keySet());
	}

	public ShowEntries showEntries() {
		return this.showEntries;
	}

	/**
	 * Rejects a request that names a different instance in its {@code self} parameter. A
	 * load balancer may route a request to an instance other than the intended one.
	 */
	void checkSelf(String cluster, @Nullable String expected) {
		checkLengths(expected);
		String self = cluster(this.clusters, cluster).cluster().view().self();
		if (expected != null && !expected.equals(self)) {
			throw new EndpointProblemException(409,
					("The request is intended for instance %s, but was received by %s. Send the request "
							+ "directly to the intended instance instead of through a load balancer.")
						.formatted(expected, self));
		}
	}

	/**
	 * Rejects oversized parameters before any work is done, and before an error message
	 * can repeat them.
	 */
	static void checkLengths(@Nullable String... parameters) {
		for (String parameter : parameters) {
			if (parameter != null && parameter.length() > MAX_PARAMETER_CHARS) {
				throw new EndpointProblemException(400,
						"A parameter of the request has %s characters, but the limit is %s."
							.formatted(parameter.length(), MAX_PARAMETER_CHARS));
			}
		}
	}

	private void checkEntriesAreShown() {
		if (this.showEntries == ShowEntries.NONE) {
			throw new EndpointProblemException(403,
					"Access to the entries of the key-value store is disabled, and so is access to individual tasks. To enable it, set "
							+ "management.endpoint.cluster.show-entries to 'keys' or 'values'.");
		}
	}

	private static ReplicaView data(ClusterParts cluster) {
		ReplicaView replica = replica(cluster);
		ClusterView view = server(cluster).view();
		// A server that is still starting or has been removed may have no data. Reject
		// the request, because an empty response would suggest that the cluster is empty.
		if (view.status() == ClusterStatus.STARTING || view.role() == RaftRole.CLIENT) {
			throw new EndpointProblemException(503,
					"This instance does not currently hold the cluster's data. Send the request to another server."
							+ ((view.detail() != null) ? " Reason: " + view.detail() : ""));
		}
		return replica;
	}

	private static long number(String text, String meaning) {
		try {
			return Long.parseLong(text);
		}
		catch (NumberFormatException ex) {
			throw new EndpointProblemException(400,
					"The parameter 'after' is '%s', but must be a numeric %s.".formatted(text, meaning), ex);
		}
	}

	static ClusterParts cluster(Map<String, ClusterParts> clusters, String name) {
		checkLengths(name);
		ClusterParts cluster = clusters.get(name);
		if (cluster == null) {
			throw new EndpointProblemException(404,
					"This instance does not belong to a cluster named '%s'. The available clusters are %s."
						.formatted(name, clusters.keySet()));
		}
		return cluster;
	}

	static MonitoredServer server(ClusterParts parts) {
		MonitoredServer server = parts.server();
		if (server == null) {
			throw noServer(parts.cluster());
		}
		return server;
	}

	private static MonitoredServer raftServer(ClusterParts parts) {
		if (parts.database() != null) {
			throw new EndpointProblemException(409, "This operation applies only to a server list. In database mode, "
					+ "the database holds all data, and every instance writes to it.");
		}
		return server(parts);
	}

	private static ReplicaView replica(ClusterParts parts) {
		return server(parts).replica().orElseThrow(() -> noServer(parts.cluster()));
	}

	private static Services services(ClusterParts parts, String what) {
		Services services = parts.services();
		if (services == null) {
			throw new EndpointProblemException(409,
					("The %s of cluster '%s' cannot be listed because the application has replaced the "
							+ "auto-configured Cluster bean.")
						.formatted(what, parts.cluster().name()));
		}
		return services;
	}

	private static EndpointProblemException noServer(Cluster cluster) {
		return new EndpointProblemException(409,
				"This instance is not a server of cluster '%s'. Send the request to a server."
					.formatted(cluster.name()));
	}

	private static int limit(@Nullable Integer limit) {
		int wanted = (limit != null) ? limit : DEFAULT_LIMIT;
		if (wanted < 1 || wanted > MAX_LIMIT) {
			throw new EndpointProblemException(400,
					"The parameter 'limit' is %s, but must be between 1 and %s.".formatted(wanted, MAX_LIMIT));
		}
		return wanted;
	}

	/**
	 * Performs an administrative operation on a cluster, and blocks until the operation
	 * has completed.
	 * @param cluster the name of the cluster
	 * @param operation {@code transfer-leadership}, {@code snapshot}, {@code expel},
	 * {@code drain}, {@code undrain}, {@code recover}, {@code run-job},
	 * {@code pause-job}, {@code resume-job}, {@code put} or {@code delete}
	 * @param server for {@code transfer-leadership}, the address of the new Raft leader
	 * (by default, the most up-to-date server)
	 * @param member for {@code expel}, the ID of the member to remove
	 * @param lost for {@code recover}, the comma-separated addresses of the permanently
	 * lost servers
	 * @param key for {@code put} and {@code delete}, the key of the entry
	 * @param modRevision for {@code put} and {@code delete}, the expected
	 * {@code modRevision} of the entry, or 0 to create a new entry
	 * @param value for {@code put}, the new value as JSON
	 * @param valueBase64 for {@code put}, the new value as Base64-encoded bytes, as an
	 * alternative to {@code value}
	 * @param job for the operations on a job, the name of the job
	 * @return a description of the result
	 */
	@WriteOperation
	public OperationResponseBody operate(@Selector String cluster, @Selector String operation, @Nullable String server,
			@Nullable String member, @Nullable String lost, @Nullable String key, @Nullable Long modRevision,
			@Nullable String value, @Nullable String valueBase64, @Nullable String job) {
		checkLengths(operation, server, member, lost, key, job);
		ClusterParts operated = cluster(this.clusters, cluster);
		String outcome = switch (operation) {
			case "transfer-leadership" -> transferLeadership(raftServer(operated), server);
			case "snapshot" -> takeSnapshot(server(operated));
			case "expel" -> expel(operated.cluster(), member, null);
			case "drain" -> drain(operated);
			case "undrain" -> undrain(operated.cluster());
			case "recover" -> recover(raftServer(operated), lost);
			case "run-job" ->
				"A run of job '%s' was requested.".formatted(controlJob(job, operated.cluster().jobs()::runNow));
			case "pause-job" ->
				"Job '%s' is paused on all instances.".formatted(controlJob(job, operated.cluster().jobs()::pause));
			case "resume-job" -> "Job '%s' is resumed.".formatted(controlJob(job, operated.cluster().jobs()::resume));
			case "put" -> {
				checkEntriesAreShown();
				yield Entries.put(operated.cluster(), key, modRevision, value, valueBase64);
			}
			case "delete" -> {
				checkEntriesAreShown();
				yield Entries.delete(operated.cluster(), key, modRevision);
			}
			default -> throw new EndpointProblemException(404,
					("Unknown operation '%s'. The available operations are transfer-leadership, snapshot, "
							+ "expel, drain, undrain, recover, run-job, pause-job, resume-job, put and delete.")
						.formatted(operation));
		};
		return new ClusterDescriptors.Done(cluster, operation, outcome);
	}

	private static String controlJob(@Nullable String job, Consumer<String> operation) {
		if (job == null || job.isBlank()) {
			throw new EndpointProblemException(400, "The parameter 'job' is missing. Set it to the name of the job.");
		}
		try {
			operation.accept(job);
			return job;
		}
		catch (NotAppliedException ex) {
			if (ex.reason() != Reason.INVALID_REQUEST) {
				throw ex;
			}
			throw new EndpointProblemException(404, String.valueOf(ex.getMessage()), ex);
		}
	}

	private static String transferLeadership(ClusterServer server, @Nullable String successor) {
		ServerAddress address = (successor != null) ? peer(server, successor) : null;
		ClusterView view = server.view();
		if (view.role() != RaftRole.LEADER) {
			throw new EndpointProblemException(409,
					"This server is not the Raft leader. Send the request to the leader (%s)."
						.formatted((view.leader() != null) ? view.leader().toString() : "currently unknown"));
		}
		CompletableFuture<Void> transfer = (address != null) ? server.transferLeadership(address, TRANSFER_TIMEOUT)
				: server.transferLeadership(TRANSFER_TIMEOUT);
		// Once the transfer has begun, the successor can still win after a timeout.
		await("Leadership was not transferred", transfer.isDone() ? transfer : transfer.exceptionally((ex) -> {
			throw new OutcomeUnknownException(String.valueOf(ex.getMessage()), null, ex);
		}), TRANSFER_TIMEOUT.multipliedBy(2));
		return "This server is no longer the Raft leader.";
	}

	private static ServerAddress address(String text) {
		try {
			return ServerAddress.parse(text);
		}
		catch (IllegalArgumentException ex) {
			throw new EndpointProblemException(400, String.valueOf(ex.getMessage()), ex);
		}
	}

	private static ServerAddress peer(ClusterServer server, String text) {
		ServerAddress address = address(text);
		if (!server.view().servers().contains(address)) {
			throw new EndpointProblemException(404, "%s is not a server of cluster '%s'. The servers are %s."
				.formatted(address, server.cluster(), server.view().servers()));
		}
		if (address.equals(server.address())) {
			throw new EndpointProblemException(400,
					("Cannot transfer leadership to %s because that is the server that received the request. "
							+ "Specify a different server.")
						.formatted(address));
		}
		return address;
	}

	private static String takeSnapshot(ClusterServer server) {
		await("No snapshot was written", server.takeSnapshot(), SNAPSHOT_TIMEOUT);
		return "An up-to-date snapshot is stored.";
	}

	/**
	 * Expels a member only if it has not registered again since the caller saw it.
	 */
	OperationResponseBody expelIncarnation(String cluster, @Nullable String member, long incarnation) {
		checkLengths(member);
		return new ClusterDescriptors.Done(cluster, "expel",
				expel(cluster(this.clusters, cluster).cluster(), member, incarnation));
	}

	/**
	 * Removes a member from the cluster directory by revoking the lease of its
	 * registration.
	 */
	private static String expel(Cluster cluster, @Nullable String id, @Nullable Long incarnation) {
		if (id == null || id.isBlank()) {
			throw new EndpointProblemException(400,
					"The parameter 'member' is missing. Set it to the ID of the member to expel.");
		}
		ClusterMember member = cluster.members()
			.find(id)
			.orElseThrow(() -> new EndpointProblemException(404,
					"No member with the ID '%s' is registered in cluster '%s'.".formatted(id, cluster.name())));
		if (incarnation != null && incarnation != member.incarnation()) {
			throw new EndpointProblemException(409,
					"Member '%s' has registered again in the meantime, and now has incarnation %s instead of %s."
						.formatted(id, member.incarnation(), incarnation));
		}
		try {
			cluster.metadata().leases().revoke(member.incarnation());
		}
		catch (NotAppliedException ex) {
			if (ex.reason() != Reason.LEASE_NOT_FOUND) {
				throw ex;
			}
			throw new EndpointProblemException(404,
					"Member '%s' (incarnation %s) has already left the cluster.".formatted(id, member.incarnation()),
					ex);
		}
		return ("Member '%s' (incarnation %s) was removed. If the instance is still running, it "
				+ "registers again with a new incarnation.")
			.formatted(id, member.incarnation());
	}

	private static String drain(ClusterParts parts) {
		Cluster cluster = parts.cluster();
		try {
			cluster.drain(TRANSFER_TIMEOUT);
		}
		catch (IllegalStateException ex) {
			throw new EndpointProblemException(409, "This instance could not be drained. Cause: " + ex.getMessage(),
					ex);
		}
		if (parts.database() != null) {
			return "This instance is drained and has left the cluster directory.";
		}
		return (cluster.view().role() == RaftRole.LEADER)
				? "This instance is drained and has left the cluster directory. It remains the Raft leader "
						+ "until another server can take over."
				: "This instance is drained and has left the cluster directory. It is not the Raft leader.";
	}

	private static String undrain(Cluster cluster) {
		cluster.undrain();
		return "This instance is in service.";
	}

	/**
	 * Recovers the cluster after a majority of its servers has been permanently lost. The
	 * lost servers are passed as a comma-separated string because Actuator does not
	 * accept a JSON array as a parameter.
	 */
	private static String recover(MonitoredServer server, @Nullable String lost) {
		if (lost == null) {
			throw new EndpointProblemException(400,
					"The parameter 'lost' is missing. Set it to the addresses of the permanently lost "
							+ "servers, such as '10.0.0.2:6060,10.0.0.3:6060'.");
		}
		// Pass on an empty list, so that the server can name the missing voters.
		List<ServerAddress> addresses = lost.isBlank() ? List.of()
				: Arrays.stream(lost.split(",", -1)).map((text) -> address(text.strip())).toList();
		try {
			return server.recover(addresses);
		}
		catch (IllegalStateException ex) {
			throw new EndpointProblemException(409, "The recovery request was rejected: " + ex.getMessage(), ex);
		}
		catch (UncheckedIOException ex) {
			throw new OutcomeUnknownException(
					("The recovery did not finish because of an I/O error. Check the disk, restart this "
							+ "server, and then check its health endpoint. Cause: %s")
						.formatted(ex.getMessage()),
					null, ex);
		}
	}

	private static void await(String failure, CompletableFuture<Void> done, Duration timeout) {
		try {
			done.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (ExecutionException ex) {
			Throwable cause = (ex.getCause() != null) ? ex.getCause() : ex;
			if (cause instanceof OutcomeUnknownException) {
				throw new OutcomeUnknownException(
						"The operation was not confirmed, but may still complete. Cause: " + cause.getMessage(), null,
						cause);
			}
			throw new EndpointProblemException(409, failure + ". Cause: " + cause.getMessage(), cause);
		}
		catch (TimeoutException ex) {
			throw new OutcomeUnknownException(
					"%s within %s seconds. The operation may still complete.".formatted(failure, timeout.toSeconds()),
					null, ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new OutcomeUnknownException(
					failure + " before the request was interrupted. The operation may still complete.", null, ex);
		}
	}

	/**
	 * Controls how much of the key-value store the endpoint exposes.
	 */
	public enum ShowEntries {

		/**
		 * Expose nothing. Requests for {@code entries} and {@code tree} are rejected, as
		 * are the {@code put} and {@code delete} operations, and all requests for
		 * individual tasks. The other parts hide keys and lock names.
		 */
		NONE,

		/**
		 * Expose lock names, the IDs and groups of tasks, and the keys, versions and
		 * sizes of the entries, but not their values.
		 */
		KEYS,

		/**
		 * Expose the values and the exception messages of jobs and tasks in addition to
		 * the keys, versions and sizes. Sensitive values are not masked.
		 */
		VALUES

	}

}
