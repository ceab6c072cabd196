/**
 * The core API of a Raft cluster that is embedded in the instances of an application. The
 * main entry point is {@link io.submarine.cluster.Cluster}. All types in this package are
 * immutable or thread-safe.
 * <h2>Packages</h2>
 * <ul>
 * <li>{@code metadata}: the key-value store, with transactions, leases and watches</li>
 * <li>{@code lock}: distributed locks, locked methods and leader elections</li>
 * <li>{@code job}: registration, inspection and control of scheduled jobs</li>
 * <li>{@code task}: stored tasks and their handlers</li>
 * <li>{@code member}: the directory of members and their resource usage reports</li>
 * <li>{@code event}: events that are sent between members, and event listeners</li>
 * <li>{@code topic}: messages that are delivered without being stored</li>
 * <li>{@code workbench}: features that are specific to Submarine, such as starting
 * interpreters</li>
 * <li>{@code internal}: the implementation, which is not part of the public API</li>
 * </ul>
 * <p>
 * The packages that depend on Spring Boot are in the
 * {@code submarine-cluster-autoconfigure} module. There, {@code autoconfigure} creates
 * the beans, {@code session} provides the repositories for HTTP sessions, and
 * {@code ratelimit} provides rate limits.
 * <h2>Records</h2>
 * <p>
 * In all API packages, a record component that can be absent is {@code @Nullable} and
 * never an {@code Optional}. For the records that the library creates, only the accessors
 * and other methods are stable. A release can add components, which breaks constructor
 * calls and record patterns.
 * <h2>Exceptions</h2>
 * <p>
 * Failed cluster operations throw a subclass of
 * {@link io.submarine.cluster.ClusterException}. A
 * {@link io.submarine.cluster.NotAppliedException} means that nothing was changed, an
 * {@link io.submarine.cluster.OutcomeUnknownException} means that the change may have
 * been applied, and a {@link io.submarine.cluster.ReadFailedException} means that a read
 * failed.
 * <h2>Guide to the implementation</h2>
 * <p>
 * Most features are implemented in the package of the same name below {@code internal}.
 * The entries themselves are in {@code internal.state} on the servers. Applications
 * access them through {@code metadata}, and {@code internal.store} is the client for HTTP
 * sessions and rate limits. In the auto-configuration module,
 * {@code internal.integration} connects the features to Spring and to other libraries,
 * and {@code internal.actuator} provides health, metrics and the endpoints. The page
 * {@code docs/architecture.md} lists all layers, and explains the design decisions.
 * <p>
 * <b>Writes.</b> {@code ClusterMetadataTemplate} passes a write to
 * {@code internal.client.retry.RetryQueue}, where it waits for earlier background writes
 * to the same keys. {@code internal.client.WriteDispatcher} then assigns it a request
 * number within the instance's session and sends it to the Raft leader. On the leader,
 * {@code internal.server.write.GroupCommit} batches the pending writes into a single Raft
 * log entry. Once a majority of the servers has stored the log entry on disk,
 * {@code internal.state.ClusterStateMachine} applies it on every server, and the leader
 * responds. The {@code internal.protocol} package documents what a client can conclude
 * from each response, what happens if a response is lost, and how to add a command.
 * <p>
 * <b>HTTP sessions.</b> Spring Session calls a repository in
 * {@code internal.integration.session}, where {@code SessionStore} converts the changes
 * of a request into a conditional transaction. {@code internal.store.TransientEntries}
 * limits the number of such transactions in flight, and passes each of them to the client
 * as a write. An unchanged session is written only to renew its expiry.
 * <p>
 * <b>Events and the change feed.</b> Publishing an event is also a write. Applied changes
 * and events form the change feed, a single sequence ordered by revision
 * ({@code internal.state.RetainedFeed}). {@code internal.server.read.FeedStreams} streams
 * the change feed to the instances. On each instance,
 * {@code internal.client.feed.FeedFollower} dispatches it to watches, to the member
 * directory and to {@code internal.event.ListenerContainer}, which invokes an event
 * listener and stores the listener's position.
 * <p>
 * <b>Failure detection.</b> The {@code internal.member} package registers the instance as
 * a member under a lease, and {@code internal.client.lease} renews that lease with
 * heartbeats. The Raft leader tracks heartbeats in memory only. On the leader,
 * {@code internal.server.liveness.Leases} decides when a lease expires, and
 * {@code MemberTracker} decides when a member is suspect. These decisions are replicated
 * through the Raft log, and {@code internal.member} reads them from the change feed.
 * <p>
 * <b>Locks.</b> A lock is a queue of entries that are attached to leases. To acquire a
 * lock, {@code internal.lock.LockQueue} appends an entry and follows the change feed
 * until all older entries have been deleted.
 * <p>
 * <b>Jobs and tasks.</b> {@code internal.integration.scheduling} registers the scheduled
 * methods and the task handlers with {@code internal.task.TaskEngine}. On each instance,
 * a {@code Worker} asks for due work, and {@code internal.state.TaskWork} grants it
 * claims. The worker calls the method, and reports the outcome with its next request.
 * <p>
 * <b>Raft membership.</b> The {@code internal.server.voters} package decides which
 * servers vote. This covers bootstrapping a cluster, changes to the server list, the loss
 * of a disk, and recovery.
 * <p>
 * <b>Database mode.</b> The database stores the log instead of Raft. Every instance runs
 * the server in {@code internal.server.sql}, which appends to that log and applies it
 * with the same state machine. The instance's client uses that server as its only server.
 * {@code internal.sqllog} defines the operations on the tables, and {@code internal.jdbc}
 * implements them.
 * <p>
 * <b>Lifecycle.</b> The {@code internal.instance} package creates the components of an
 * instance, and starts, drains and stops them in the required order. Before that,
 * {@code internal.setup.ModeSetup} selects a server list or database mode. With a server
 * list, only {@code ServerLifecycle} starts, stops and restarts the instance's server.
 */
@NullMarked
package io.submarine.cluster;

import org.jspecify.annotations.NullMarked;
