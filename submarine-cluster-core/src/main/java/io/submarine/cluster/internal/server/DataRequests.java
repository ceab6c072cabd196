package io.submarine.cluster.internal.server;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.server.write.PendingCommand;
import io.submarine.cluster.internal.server.write.Screen;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Checks and executes the writes and reads of clients, in the same way with Raft and in
 * database mode. This class is thread-safe.
 *
 * @param maxCommandBytes the size of the largest write that the log accepts
 * @param replica the applied state
 * @param commits the queue of writes
 * @param reader the reader of the applied state
 * @param instrumentation the receiver of measurements
 * @param clock the clock of the deadlines
 * @param sessions the guard of the session quota
 * @param limits the screen for writes that exceed a limit
 */
public record DataRequests(int maxCommandBytes, Replica replica, GroupCommit commits, StateReader reader,
		Instrumentation instrumentation, Clock clock, SessionAdmission sessions, Screen limits) {

	/** The response to a local write, which no serialization has checked. */
	public static final Refusal NOT_UNICODE = RequestRefusals
		.invalid("the write contains text that is not valid Unicode because it has an unpaired surrogate");

	private static final long DEFAULT_TIMEOUT_MILLIS = 5000;

	/** The operations that only a server may propose. */
	private static final Set<Command.OperationCase> SERVERS_OWN = EnumSet.of(Command.OperationCase.LEASE_EXPIRE,
			Command.OperationCase.LEASE_MARK, Command.OperationCase.EXPIRE, Command.OperationCase.MEMBER_REPORT,
			Command.OperationCase.CONFIGURE, Command.OperationCase.OPERATION_NOT_SET);

	public DataRequests(int maxCommandBytes, Replica replica, GroupCommit commits, StateReader reader,
			Instrumentation instrumentation, Clock clock) {
		this(maxCommandBytes, replica, commits, reader, instrumentation, clock, new SessionAdmission(),
				new LimitScreen(replica, reader, clock));
	}

	/**
	 * Returns why the command of a request is invalid, or {@code null} if it is valid.
	 */
	public @Nullable Refusal check(CallRequest request) {
		Command command = request.getCommand();
		int level = this.replica.state().formatLevel();
		String tooNew = (request.getFormatLevel() > level) ? FormatLevel.refusal(command, level) : null;
		if (tooNew != null) {
			return RequestRefusals.invalid(tooNew);
		}
		if (SERVERS_OWN.contains(command.getOperationCase()) || command.getCancel().hasFailure()) {
			return RequestRefusals
				.invalid("clients are not allowed to send the operation " + command.getOperationCase());
		}
		if (command.getSerializedSize() > this.maxCommandBytes) {
			return RequestRefusals
				.invalid("the write has a size of %s bytes, which exceeds the limit of %s bytes for a log entry"
					.formatted(command.getSerializedSize(), this.maxCommandBytes));
		}
		return null;
	}

	/**
	 * Passes a command to the queue even if it must be rejected, because the queue then
	 * ends the command's flow. If the rejection is lost, the client resends the command,
	 * and no later write may have been applied by then.
	 */
	public void submit(CallRequest request, @Nullable Refusal unable, ReplyReceiver receiver) {
		long begin = this.instrumentation.begin();
		SessionAdmission.Decision decision = this.sessions.decide(request.getCommand(), this.replica::state);
		this.commits.submit(new PendingCommand(decision.command(), request.getTerm(), request.getFlow(),
				deadline(request.getTimeoutMillis()), (applied) -> {
					this.sessions.release(decision);
					Reply reply = decision.translate(applied);
					this.instrumentation.applied(begin, reply);
					reply(request, CallReply.newBuilder().setCommand(reply), receiver);
				}, (refusal) -> {
					this.sessions.release(decision);
					this.instrumentation.refused(begin, refusal);
					refuse(request, refusal, receiver);
				}, this.limits), unable);
	}

	/**
	 * Runs a query once the state is recent enough.
	 * @param claim the leader's claim if the caller gets it confirmed, and otherwise
	 * {@code null}
	 */
	public void query(CallRequest request, @Nullable LeaderClaim claim, ServerStatus status,
			LongSupplier stalenessMillis, ReplyReceiver receiver) {
		Query query = request.getQuery();
		long begin = this.instrumentation.begin();
		CallReply.Builder response = CallReply.newBuilder();
		PendingRead read = new PendingRead(deadline(request.getTimeoutMillis()), () -> {
			QueryReply reply = this.reader.query(query);
			if (query.getConsistency() == Query.Consistency.LOCAL) {
				reply = reply.toBuilder().setStalenessMillis(stalenessMillis.getAsLong()).build();
			}
			this.instrumentation.read(begin, query, true);
			reply(request, response.setQuery(reply), receiver);
		}, (refusal) -> {
			this.instrumentation.read(begin, query, false);
			refuse(request, refusal, receiver);
		});
		Refusal unable = status.readRefusal(query.getConsistency());
		if (claim != null) {
			response.setClaim(claim);
			this.reader.await(query, claim, unable, read);
		}
		else {
			this.reader.await(query, unable, read);
		}
	}

	public StreamCall scan(ScanRequest request, Supplier<ServerStatus> status, StreamReceiver<ScanPage> receiver) {
		return this.reader.scan(request, receiver, deadline(0),
				() -> status.get().readRefusal(request.getConsistency()));
	}

	public StreamCall feed(FeedRequest request, Supplier<ServerStatus> status, StreamReceiver<FeedChunk> receiver) {
		return this.reader.feed(request, receiver, deadline(0), () -> feedRefusal(status.get(), request));
	}

	/**
	 * Returns the reason for rejecting a change feed request, or {@code null} to accept
	 * it. A server without a leader receives no changes, so it rejects the request to
	 * make the client try another server.
	 */
	private static @Nullable Refusal feedRefusal(ServerStatus now, FeedRequest request) {
		return (now.linearizableReadRefusal() != null || request.getFromRevision() == 0) ? now.linearizableReadRefusal()
				: now.localReadRefusal();
	}

	private long deadline(long timeoutMillis) {
		long millis = (timeoutMillis > 0) ? timeoutMillis : DEFAULT_TIMEOUT_MILLIS;
		return this.clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
	}

	public static StreamCall refuse(Refusal refusal, StreamReceiver<?> receiver) {
		receiver.onFailure(new LinkException(refusal.getMessage(), false, null));
		return StreamCall.ENDED;
	}

	public static void refuse(CallRequest request, Refusal refusal, ReplyReceiver receiver) {
		reply(request, CallReply.newBuilder().setRefusal(refusal), receiver);
	}

	public static void reply(CallRequest request, CallReply.Builder reply, ReplyReceiver receiver) {
		receiver.onReply(reply.setId(request.getId()).build());
	}

}
