/**
 * Defines the messages exchanged between clients and servers, the commands stored in the
 * Raft log, and the interfaces through which both are sent. The message classes are
 * generated from {@code submarine/cluster/*.proto}, where each field is documented. Start
 * reading at {@link io.submarine.cluster.internal.protocol.ClusterService}, which also
 * describes threading and failure reporting.
 * <h2>Adding a command</h2>
 * <ol>
 * <li>In {@code command.proto}, add a message for the command and a corresponding field
 * in {@code Command}. If the command has a result, add the result to {@code Reply} in
 * {@code reply.proto}. Annotate each new field with the release that introduces it.
 * {@code FormatSinceTests} compares all fields with a stored list, which you can
 * regenerate by running the test with {@code -Dformats.rewrite=true}.</li>
 * <li>Add a case to {@code internal.state.Operations}. The case should call a method that
 * modifies the {@code Draft} of the next state, in a class such as
 * {@code EntryOperations}.</li>
 * <li>Add a {@link io.submarine.cluster.internal.protocol.FormatLevel} for the release.
 * The leader then rejects the command until all servers can apply it.</li>
 * <li>If only the leader may create the command, add it to the commands that
 * {@code internal.server.RequestHandler} does not accept from clients, and create it only
 * after the cluster has reached its format level.</li>
 * <li>If clients send strings in the command, add a case to
 * {@link io.submarine.cluster.internal.protocol.CommandText}.</li>
 * <li>If the command writes entries, add its keys in
 * {@code internal.client.retry.QueuedWrite}, so that it cannot overtake submissions.</li>
 * <li>Send the command with the {@code write} method of
 * {@code internal.client.ClusterClient}, and give it a name for metrics and traces in
 * {@code internal.client.observation.ObservedClient}.</li>
 * <li>Test the command with a new trace file in {@code internal/state/traces}, which
 * {@code StateMachineTraceTests} runs. Also add the command to {@code ReferenceCommands}
 * and {@code RandomCommands}.</li>
 * </ol>
 * <h2>The write protocol</h2> The protocol provides three guarantees. A write is never
 * applied more than once, even if responses are lost or the leader changes. Writes from
 * the same thread are applied in the order in which they were submitted. The caller is
 * told whether its write was applied, was not applied, or has an unknown outcome.
 * <p>
 * Three components implement these guarantees together: the client ({@code WriteQueue}),
 * the leader ({@code GroupCommit}, {@code RejectedFlows}) and the replicated state
 * machine ({@code ExactlyOnce}). When you change any of them, make sure that the
 * invariants below still hold.
 * <h3>Terminology</h3>
 * <dl>
 * <dt>Session</dt>
 * <dd>A lease in the replicated state that stores the results of one client's writes. The
 * client opens a session before its first write and keeps renewing it. The session ends
 * when the client closes it or fails to renew it in time. A command may use the session
 * only if it carries the session's {@code owner}, a random number chosen by the
 * client.</dd>
 * <dt>Request number</dt>
 * <dd>A sequence number, starting at 1, that identifies a write within its session. The
 * session ID and the request number together form the
 * {@link io.submarine.cluster.RequestId}. A retry uses the same session ID and request
 * number.</dd>
 * <dt>Attempt</dt>
 * <dd>A single transmission of a write to one server. A write can have several attempts,
 * and more than one attempt can be in flight at the same time.</dd>
 * <dt>In doubt</dt>
 * <dd>Possibly applied. An attempt is in doubt from the moment it is sent until the
 * response to that same attempt confirms that it was not applied. A write is in doubt as
 * long as any of its attempts is in doubt.</dd>
 * <dt>Window</dt>
 * <dd>The range of request numbers from the lowest one without a response to the highest
 * one in use. The size of the window is limited, because the session stores a result for
 * each number in it. A write that does not fit into the window waits on the client.</dd>
 * <dt>{@code acknowledged_below}</dt>
 * <dd>The lower bound of the window, which is sent with each attempt. The client promises
 * never to retry a lower request number.</dd>
 * <dt>Term</dt>
 * <dd>The Raft term in which the client believes the target server to be the leader.</dd>
 * <dt>Flow</dt>
 * <dd>A sequence of pipelined writes, identified by a counter on the client. The client
 * sends writes without waiting for earlier responses. If the leader rejects one write,
 * later writes must not overtake it, so the leader also rejects the rest of the flow. The
 * client then resends all of these writes in the next flow.</dd>
 * </dl>
 * <h3>How the client handles a response</h3>
 * <ul>
 * <li><b>A result</b>: the write was applied exactly once. The result comes from the
 * first attempt that was applied.</li>
 * <li><b>A command failure</b>, such as {@code CONDITION_FAILED} or {@code STORE_FULL}:
 * the write changed nothing and will never be applied. The session stores the failure in
 * the same way as a result. If a write exceeds a limit, the log normally receives only a
 * {@code Cancel} command with the write's number and failure.</li>
 * <li><b>{@code SESSION_NOT_FOUND}</b>: this attempt was not applied, and the session has
 * ended. If the write is not in doubt, it gets a new request number in the next session.
 * If the write is in doubt, its outcome is unknown, because any stored result was deleted
 * with the session.</li>
 * <li><b>{@code WINDOW_FULL}</b>: this attempt was not applied, because the client's
 * window is larger than the cluster allows. The write is not retried.</li>
 * <li><b>{@code RESULT_FORGOTTEN}</b>: the request number has already been acknowledged,
 * and its result has been discarded. The outcome is unknown.</li>
 * <li><b>{@code NOT_LEADER}, {@code NO_QUORUM}, {@code UNAVAILABLE}</b>: this attempt was
 * not applied, and the flow has ended. The write is retried.</li>
 * <li><b>{@code OUTCOME_UNKNOWN}</b>: the leader proposed the write but does not know
 * whether it was committed. The attempt remains in doubt, and the flow has ended. The
 * write is retried.</li>
 * <li><b>{@code QUEUE_FULL}</b>: this attempt was not applied. The client does not retry
 * the write and leaves that decision to the caller. The flow still ends, because the
 * client would retry the write if this response were lost, and no later write must be
 * applied before that retry.</li>
 * <li><b>{@code INVALID}</b>: this attempt was not applied, and the write is not retried.
 * The flow ends for the same reason, because an upgrade can make the write valid.</li>
 * <li><b>A lost connection</b>: the attempt remains in doubt, unless it was never sent.
 * An attempt in doubt ends its flow. The write is retried.</li>
 * <li><b>No response before the timeout</b>: if the write is in doubt, its outcome is
 * unknown. The write keeps its request number until a result arrives or the window is
 * full. When a later write is answered, the client sends a {@code Cancel} command with
 * that number to obtain the result, which it keeps for a resubmission. A write that is
 * not in doubt was not applied.</li>
 * </ul>
 * <h3>How a server handles a command</h3>
 * <ul>
 * <li><b>The server is not the leader of the command's term</b>: the command was intended
 * for the leader of another term, so the server rejects it.</li>
 * <li><b>The server has already rejected a command of the same flow</b>: the client has
 * not seen that rejection yet, so the server rejects this command too.</li>
 * <li><b>The command belongs to a later flow</b>: the client has seen the rejection and
 * has started resending from the first rejected command, so the server accepts the
 * command. From then on, the server rejects all earlier flows.</li>
 * <li><b>The session already stores a result for the request number</b>: the command is a
 * duplicate. The state machine returns the stored result and changes nothing.</li>
 * <li><b>{@code acknowledged_below}</b>: the state machine may discard the results of all
 * lower request numbers.</li>
 * </ul>
 * Commands without a session are not deduplicated and are applied every time they arrive.
 * Commands without a flow have no ordering guarantee. Only internal commands of the
 * library, such as the command that opens a session, are sent without a session and a
 * flow.
 * <h3>Invariants that prevent duplicate writes</h3>
 * <ol>
 * <li><b>A request number is never reused for a different write.</b> The second write
 * would receive the result of the first write and would never be applied.</li>
 * <li><b>A write that is in doubt is only retried with its original session and request
 * number.</b> With a different number, the write could be applied twice.</li>
 * <li><b>Results are part of the replicated state.</b> A new leader needs them to detect
 * duplicates, and so does a server that starts from a snapshot.</li>
 * <li><b>The client acknowledges a request number only when it will never send that
 * number again.</b> The state machine then discards the result. A delayed attempt with
 * that number is rejected with {@code RESULT_FORGOTTEN} and is not applied.</li>
 * <li><b>A result belongs to the request number, not to the attempt.</b> A result
 * received for any attempt completes the write that currently holds the number.
 * Otherwise, the client would keep retrying a number that it has already
 * acknowledged.</li>
 * <li><b>An attempt remains in doubt until its own response arrives.</b> The rejection of
 * another write, a lost connection or a timeout proves nothing, because the attempt may
 * already be in the Raft log. The client reports a write as not applied only if none of
 * its attempts is in doubt.</li>
 * </ol>
 * <h3>Invariants that preserve the order of writes</h3>
 * <ol>
 * <li><b>While a write is waiting on the client, all later writes queue behind it.</b>
 * The client sends them in submission order.</li>
 * <li><b>A connection delivers commands in order, and fails all pending commands when it
 * breaks.</b> The client passes a command to the connection while holding the same lock
 * that it needs to record a failure. A write therefore cannot overtake an earlier write
 * that has failed.</li>
 * <li><b>A flow ends when its connection may have changed.</b> A closed connection can
 * still deliver a write that has timed out. The leader rejects that write if it has
 * accepted a write of a later flow.</li>
 * <li><b>A resubmission applies a write only if no newer write has been sent.</b>
 * Otherwise, the client sends a {@code Cancel} command instead.</li>
 * <li><b>The client leaves a session with unanswered writes only after
 * {@code SESSION_NOT_FOUND}.</b> A rejected renewal does not prove that those writes can
 * no longer be applied.</li>
 * <li><b>The leader proposes commands in arrival order.</b> The state machine applies
 * them in log order. The leader does not skip a command of a flow even if its timeout has
 * elapsed, because another attempt of that write could then be applied after later
 * writes.</li>
 * <li><b>A rejected flow stays rejected.</b> This also holds in later terms, no matter
 * how late a command arrives, and even if the server could accept the command by then.
 * The server forgets a rejected flow only when the session ends, or when the server stops
 * and its connections are closed.</li>
 * <li><b>The client starts to send a new flow only when no write of an earlier flow is
 * awaiting a response.</b> The leader can still reject a write that it has queued, and
 * that rejection does not stop the new flow.</li>
 * <li><b>A server accepts a command only in the term specified in the request.</b>
 * Otherwise, a server that is re-elected could accept a delayed command from its earlier
 * term after newer writes that the client has sent since.</li>
 * <li><b>When the client discovers a new leader, or the same leader in a new term, it
 * resends all unanswered writes before it sends any new write.</b> The leader of the
 * earlier term may have dropped them.</li>
 * <li><b>A write that was rejected in a session that has ended is never applied after
 * newer writes of the next session.</b> Flows are scoped to a session, so the leader
 * cannot hold back the newer writes. Instead, the client reports the older write as not
 * applied.</li>
 * </ol>
 */
@NullMarked
package io.submarine.cluster.internal.protocol;

import org.jspecify.annotations.NullMarked;
