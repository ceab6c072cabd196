package io.submarine.cluster.internal.transport.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.CommitNotice;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Serves the majority first. During a quick series of writes, a follower that commits do
 * not wait for receives several log entries in one request, and so needs only one
 * {@code fsync} and one response for them. Commit notices wait as well, because the next
 * log entry usually replaces them.
 * <p>
 * Nothing waits for longer than {@link #DELAY_NANOS}, and nothing waits at all after a
 * pause or while the follower {@linkplain #hurry has readers}. If the other follower
 * freezes, one commit is delayed, after which this follower is part of the majority. Raft
 * tolerates any delay, so none of this affects safety. This class is thread-safe.
 */
final class FollowerPacing {

	/** An event loop can add up to a millisecond to this delay. */
	static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

	/** How long nothing is delayed after a follower has asked for that. */
	static final long HURRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	/**
	 * The most log entries in a merged request. The leader takes a slower path for a
	 * follower that needs log entries that are no longer in memory.
	 */
	static final int MAX_ENTRIES = 6;

	static final int MAX_BYTES = 64 * 1024;

	private final Sender sender;

	private final Predicate<LogId> hasMajority;

	private final Executor delayed;

	private final Clock clock;

	@GuardedBy("this")
	private final List<Append> held = new ArrayList<>();

	@GuardedBy("this")
	private @Nullable CommitNotice notice;

	@GuardedBy("this")
	private boolean scheduled;

	@GuardedBy("this")
	private long appendedNanos;

	/** Whether the last request came soon after its predecessor. */
	@GuardedBy("this")
	private boolean inSeries;

	@GuardedBy("this")
	private long hurriedNanos;

	private volatile LogId acknowledged = new LogId();

	/** Whether a majority had the log entries before this follower's last response. */
	private volatile boolean dispensable;

	/**
	 * Creates the pacing for one follower.
	 * @param hasMajority tests whether the leader and the followers that have
	 * {@linkplain #hasAcknowledged acknowledged} a log entry are a majority
	 * @param delayed runs a task after {@link #DELAY_NANOS}, on another thread
	 */
	FollowerPacing(Sender sender, Predicate<LogId> hasMajority, Executor delayed, Clock clock) {
		this.sender = sender;
		this.hasMajority = hasMajority;
		this.delayed = delayed;
		this.clock = clock;
		this.appendedNanos = clock.nanoTime() - HURRY_NANOS;
		this.hurriedNanos = this.appendedNanos;
	}

	/** Sends log entries or a probe, now or soon, in the order of the calls. */
	synchronized void append(Append append) {
		AppendEntriesRequest request = append.request();
		long now = this.clock.nanoTime();
		this.inSeries = now - this.appendedNanos < DELAY_NANOS;
		this.appendedNanos = now;
		if (this.notice != null && this.notice.getTerm() == request.getTerm() && request.getEntriesCount() > 0
				&& this.notice.getIndex() <= request.getCommittedIndex()) {
			this.notice = null;
		}
		if (!this.held.isEmpty() && !(continues(this.held.getLast().request(), request) && fits(request))) {
			flush();
		}
		boolean mayWait = this.dispensable && request.getEntriesCount() > 0 && fits(request);
		this.held.add(append);
		sendOrWait(mayWait, now);
	}

	synchronized void announce(CommitNotice committed) {
		this.notice = committed;
		sendOrWait(true, this.clock.nanoTime());
	}

	/** Stops delaying for a while, because a read or a watch waits on the follower. */
	synchronized void hurry() {
		this.hurriedNanos = this.clock.nanoTime();
		flush();
	}

	boolean hasAcknowledged(LogId entry) {
		return this.acknowledged.compareTo(entry) >= 0;
	}

	private static boolean continues(AppendEntriesRequest previous, AppendEntriesRequest next) {
		return next.getEntriesCount() > 0 && next.getTerm() == previous.getTerm()
				&& next.getPeerId().equals(previous.getPeerId()) && next.getPrevLogIndex() == lastIndex(previous);
	}

	private static long lastIndex(AppendEntriesRequest request) {
		return request.getPrevLogIndex() + request.getEntriesCount();
	}

	@GuardedBy("this")
	private boolean fits(AppendEntriesRequest request) {
		int entries = request.getEntriesCount();
		long bytes = request.getData().size();
		for (Append append : this.held) {
			entries += append.request().getEntriesCount();
			bytes += append.request().getData().size();
		}
		return entries <= MAX_ENTRIES && bytes <= MAX_BYTES;
	}

	@GuardedBy("this")
	private void sendOrWait(boolean mayWait, long now) {
		if (!mayWait || !this.inSeries || now - this.hurriedNanos < HURRY_NANOS) {
			flush();
		}
		else if (!this.scheduled) {
			this.scheduled = true;
			this.delayed.execute(this::delayEnded);
		}
	}

	private synchronized void delayEnded() {
		this.scheduled = false;
		flush();
	}

	@GuardedBy("this")
	private void flush() {
		if (!this.held.isEmpty()) {
			List<Append> parts = List.copyOf(this.held);
			this.held.clear();
			AppendEntriesRequest request = merge(parts);
			// JRaft expects one response for each of its requests, in their order.
			this.sender.append(new Append(request, (response, failure) -> {
				responded(request, response);
				parts.forEach((part) -> part.callback().complete(response, failure));
			}, parts.getFirst().executor(), parts.getFirst().timeoutMillis()));
		}
		if (this.notice != null) {
			this.sender.announce(this.notice);
			this.notice = null;
		}
	}

	private static AppendEntriesRequest merge(List<Append> parts) {
		if (parts.size() == 1) {
			return parts.getFirst().request();
		}
		AppendEntriesRequest.Builder merged = parts.getFirst().request().toBuilder().clearEntries();
		ByteString data = ByteString.EMPTY;
		for (Append part : parts) {
			merged.addAllEntries(part.request().getEntriesList()).setCommittedIndex(part.request().getCommittedIndex());
			data = data.concat(part.request().getData());
		}
		return merged.setData(data).build();
	}

	private void responded(AppendEntriesRequest request, @Nullable Object response) {
		if (request.getEntriesCount() > 0 && response instanceof AppendEntriesResponse answer && answer.getSuccess()) {
			LogId last = new LogId(lastIndex(request), request.getTerm());
			this.dispensable = this.hasMajority.test(last);
			this.acknowledged = last;
		}
		else {
			this.dispensable = false;
		}
	}

	/** A request with log entries or a probe, and what JRaft needs for its response. */
	record Append(AppendEntriesRequest request, InvokeCallback callback, Executor executor, long timeoutMillis) {
	}

	/** Sends messages in the order of the calls, without blocking. */
	interface Sender {

		void append(Append append);

		void announce(CommitNotice notice);

	}

}
