/**
 * A cluster in the processes of one application. {@link io.submarine.cluster.Cluster}
 * names its parts; this page shows where they are.
 * <ul>
 * <li>{@code metadata}: entries, transactions, leases and watches</li>
 * <li>{@code lock}: locks, locked methods and leader elections</li>
 * <li>{@code discovery}: the members and what they report</li>
 * <li>{@code event}: events between members, and their listeners</li>
 * <li>{@code workbench}: what is specific to Submarine, such as interpreters</li>
 * <li>{@code internal}: the engine</li>
 * </ul>
 * <p>
 * The module {@code submarine-cluster-autoconfigure} contains the packages that need
 * Spring Boot. The package {@code autoconfigure} creates the beans. The packages
 * {@code internal.health}, {@code internal.metrics} and {@code internal.endpoint} support
 * Actuator. The package {@code bridge} integrates Spring's scheduling, proxies and
 * caches, as well as ShedLock, Spring Cloud and Spring Integration.
 * <p>
 * <b>A write</b> goes from {@code ClusterMetadataTemplate} to
 * {@code internal.client.WriteDispatcher}, which numbers it within the session of this
 * process and sends it to the leader. There {@code internal.server.write.GroupCommit}
 * packs the waiting writes into one entry of the Raft log. When a majority has it on
 * disk, {@code internal.state.ClusterStateMachine} applies it on every server, and the
 * leader answers. {@code internal.protocol} describes what a client may conclude from
 * each answer, what follows a lost one, and how to add a command.
 * <p>
 * <b>An event</b> is a write, too. Applied changes and events form the feed, one sequence
 * by revision ({@code internal.state.RetainedFeed}).
 * {@code internal.server.read.FeedStreams} sends it to the processes, where
 * {@code internal.feed.FeedFollower} hands it to watches, the directory and
 * {@code internal.event.ListenerContainer}, which calls the listener and stores its
 * position.
 * <p>
 * <b>Liveness</b>: {@code internal.registration} registers this process under a lease.
 * {@code internal.lease} renews it with heartbeats, which end in the memory of the
 * leader: {@code internal.server.liveness.Leases} decides when a lease ends, and
 * {@code MemberTracker} when a member is suspect. That goes through the Raft log, and
 * {@code internal.discovery} reads it from the feed.
 * <p>
 * <b>A lock</b> is a queue of entries under leases. {@code internal.lock.LockQueue} adds
 * one, and reads the feed until the older ones are deleted.
 * <p>
 * <b>A job</b> is a lock and a stored record: see {@code internal.job}.
 * <p>
 * <b>Voters</b>: {@code internal.server.voters} decides which servers vote, from the
 * first start of a cluster to a changed server list, a lost disk or a recovery.
 * <p>
 * <b>Start and stop</b>: {@code internal.node} creates the parts of a process, and
 * starts, drains and stops them in order.
 * <p>
 * Every failure is a {@link io.submarine.cluster.ClusterException}. After a
 * {@link io.submarine.cluster.NotAppliedException} nothing has changed, after an
 * {@link io.submarine.cluster.OutcomeUnknownException} the change may have been made, and
 * a {@link io.submarine.cluster.ReadFailedException} comes from a read. Types here are
 * immutable or thread-safe.
 */
@NullMarked
package io.submarine.cluster;

import org.jspecify.annotations.NullMarked;
