/**
 * The messages between clients and servers, the commands in the Raft log, and the
 * interfaces that exchange them. The messages are generated from
 * {@code submarine/cluster/*.proto}, which explains each field. Start at
 * {@link io.submarine.cluster.internal.protocol.ClusterService}.
 *
 * <h2>How to add a command</h2>
 * <ol>
 * <li>{@code command.proto}: add a message, and a field for it in {@code Command}. If the
 * command has a result, add it to {@code Reply} in {@code reply.proto}. Each new field
 * names its release. {@code FormatSinceTests} compares all of them with a list, and
 * writes the list again with {@code -Dformats.rewrite=true}.</li>
 * <li>{@code internal.state.Operations}: add a case. It calls a method that changes the
 * {@code Draft} of the next state, in a class such as {@code EntryOperations}.</li>
 * <li>{@link io.submarine.cluster.internal.protocol.FormatLevel}: add a level for the
 * release. Leaders then refuse the command until all servers can apply it.</li>
 * <li>{@code internal.server.ServerCalls}: if only the leader may create the command, add
 * it to those that clients may not send, and create it only at its level.</li>
 * <li>{@link io.submarine.cluster.internal.protocol.CommandText}: if clients send text in
 * it, add a case.</li>
 * <li>{@code internal.client.ClusterClient}: {@code write} sends the command.
 * {@code internal.observation.ObservedClient} names it for metrics and traces.</li>
 * <li>Test it with a new trace in {@code internal/state/traces}, which {@code TraceTests}
 * runs, and add it to {@code ReferenceCommands} and {@code RandomCommands}.</li>
 * </ol>
 *
 * <h2>The write protocol</h2>
 *
 * A write must be applied once, although answers get lost and leaders change. The writes
 * of one thread must be applied in their order. And the caller must learn whether its
 * write was applied, was not applied, or has an unknown outcome. Three parties keep these
 * promises together: the client ({@code WriteQueue}), the leader ({@code GroupCommit},
 * {@code RefusedFlows}) and the replicated state machine ({@code ExactlyOnce}). The
 * invariants below must hold after each change to one of them.
 *
 * <h3>The words</h3>
 * <dl>
 * <dt>Session</dt>
 * <dd>A lease in the replicated state. The client opens one before its first write and
 * renews it. The session holds the results of the client's writes. It ends when the
 * client closes it or does not renew it in time. Only commands with its {@code owner}, a
 * random number of the client, may use it.</dd>
 * <dt>Number</dt>
 * <dd>The identity of a write within its session, counted from 1. Session and number
 * together are the {@link io.submarine.cluster.RequestId}. A write that is sent again
 * keeps them.</dd>
 * <dt>Attempt</dt>
 * <dd>One sending of a write to one server. A write may have several attempts, and more
 * than one of them may be in flight.</dd>
 * <dt>In doubt</dt>
 * <dd>An attempt is in doubt from the moment it is sent until its own answer says that it
 * was not applied. A write is in doubt while any of its attempts is.</dd>
 * <dt>Window</dt>
 * <dd>The numbers from the lowest without an answer to the highest in use. Its size is
 * limited, because the session keeps a result for each. A write that does not fit waits
 * at the client.</dd>
 * <dt>{@code acknowledged_below}</dt>
 * <dd>The lower end of the window, sent with each attempt. The client will not ask for
 * numbers below it again.</dd>
 * <dt>Term</dt>
 * <dd>The Raft term in which the client takes the server for the leader.</dd>
 * <dt>Flow</dt>
 * <dd>A counter of the client. Writes are sent one after the other without waiting for
 * answers. When the leader rejects one of them, those behind it must not overtake it. So
 * they are rejected too, and the client sends all of them again in the next flow.</dd>
 * </dl>
 *
 * <h3>What the client concludes from an answer</h3>
 * <ul>
 * <li><b>A result</b>: the write was applied, once. The result is that of the first
 * attempt which was applied.</li>
 * <li><b>A failure of the command</b>, such as {@code CONDITION_FAILED} or
 * {@code STORE_FULL}: the write changed nothing and never will. The session keeps this
 * answer like a result.</li>
 * <li><b>{@code SESSION_NOT_FOUND}</b>: this attempt was not applied, and the session has
 * ended. A write that is not in doubt gets a number in the next session. One that is in
 * doubt has an unknown outcome, because its result went with the session.</li>
 * <li><b>{@code WINDOW_FULL}</b>: this attempt was not applied. The cluster allows a
 * smaller window than this client uses. The write is not sent again.</li>
 * <li><b>{@code RESULT_FORGOTTEN}</b>: the number was acknowledged before. The outcome is
 * unknown.</li>
 * <li><b>{@code NOT_LEADER}, {@code NO_QUORUM}, {@code UNAVAILABLE}</b>: this attempt was
 * not applied, and the flow has ended. The write is sent again.</li>
 * <li><b>{@code OUTCOME_UNKNOWN}</b>: the leader has proposed the write, but does not
 * know its outcome. The attempt stays in doubt, and the flow has ended. The write is sent
 * again.</li>
 * <li><b>{@code QUEUE_FULL}</b>: this attempt was not applied, and the write is not sent
 * again. The caller decides. The flow has ended all the same: if this answer is lost, the
 * write is sent again, and no later one may have been applied by then. (The flow goes on
 * if the write has waited at the leader until its time limit: it is not sent again.)</li>
 * <li><b>{@code INVALID}</b>: this attempt was not applied, and no other would be. The
 * write is not sent again, and the flow goes on.</li>
 * <li><b>A lost connection</b>: the attempt stays in doubt, unless it was never sent. The
 * write is sent again.</li>
 * <li><b>Silence until the time limit</b>: a write in doubt has an unknown outcome. It
 * keeps its number until the window is full, and the caller can ask for its result until
 * then. Any other write was not applied.</li>
 * </ul>
 *
 * <h3>What a server concludes from a command</h3>
 * <ul>
 * <li><b>Another term than it leads in</b>: the command was sent to another leadership.
 * The server rejects it.</li>
 * <li><b>A flow of which it has rejected a command</b>: the client does not know of the
 * rejection yet. The server rejects this command too.</li>
 * <li><b>A later flow</b>: the client knows, and has begun again with the first command
 * that was rejected. The server takes the command.</li>
 * <li><b>A number with a result in the session</b>: the command was applied before. The
 * state machine returns the same result and changes nothing.</li>
 * <li><b>{@code acknowledged_below}</b>: the state machine may drop the results of lower
 * numbers.</li>
 * </ul>
 * Commands without a session are applied as often as they arrive. Commands without a flow
 * are in no order. Only the library's own, such as the one that opens a session, have
 * neither.
 *
 * <h3>Invariants: applied once</h3>
 * <ol>
 * <li><b>A number identifies one write forever.</b> A second write under it would get the
 * result of the first and never be applied.</li>
 * <li><b>A write in doubt is sent only under its session and number.</b> Under another
 * number it could be applied twice.</li>
 * <li><b>Results are part of the replicated state.</b> The next leader has to know them,
 * and a server that starts from a snapshot too.</li>
 * <li><b>A number is acknowledged only when the client will not send it again.</b> Its
 * result is dropped then. A late attempt is rejected as {@code RESULT_FORGOTTEN} and not
 * applied.</li>
 * <li><b>An answer belongs to the number, not to the attempt.</b> An answer to any
 * attempt ends the write that has the number now. Otherwise the client would go on to ask
 * for a number that it has acknowledged.</li>
 * <li><b>Only its own answer takes an attempt out of doubt.</b> The rejection of another
 * write, a lost connection or a time limit proves nothing: the attempt may be in the log.
 * "Not applied" is reported only when no attempt is in doubt.</li>
 * </ol>
 *
 * <h3>Invariants: in order</h3>
 * <ol>
 * <li><b>While a write waits at the client, all later ones wait behind it.</b> The client
 * sends them in the order in which they were submitted.</li>
 * <li><b>A connection keeps the order of its commands, and fails all of them when it
 * breaks.</b> The client hands a command over under the lock that it needs to note a
 * failure. So no write slips past the failure of an earlier one.</li>
 * <li><b>A leader proposes commands in the order in which they arrive.</b> The order of
 * the log is the order of application.</li>
 * <li><b>A rejected flow stays rejected</b>: in later terms, however late a command
 * comes, and though the server could take it by then. The server forgets the flow only
 * when the session has ended, or when it stops and its connections end.</li>
 * <li><b>A command is taken only in the term that it names.</b> What was sent to an
 * earlier leadership would otherwise be taken by a later one of the same server, after
 * writes that the client has sent there since.</li>
 * <li><b>When the client finds another leader, or the same in another term, it sends that
 * leader all writes without an answer before any new one.</b> The earlier leadership may
 * have dropped them.</li>
 * <li><b>A write that was rejected in an ended session does not come after newer ones of
 * the next session.</b> The flow is the session's, so the leader cannot hold the newer
 * ones up. The client reports the late one as not applied.</li>
 * </ol>
 */
@NullMarked
package io.submarine.cluster.internal.protocol;

import org.jspecify.annotations.NullMarked;
