package io.submarine.cluster.internal.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.google.protobuf.MessageLite;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.MemberStatus;
import io.submarine.cluster.internal.protocol.Reply;

/**
 * A deliberately simple second implementation of the state machine, with which it shares
 * no code. The model uses mutable hash maps, copies them before each command, and
 * restores them if the command is rejected. Sizes are always computed from scratch.
 */
final class ReferenceModel {

	Map<String, Entry> entries = new HashMap<>();

	Map<Long, Long> leases = new HashMap<>();

	/** The owners of sessions and of the library's other leases, by lease ID. */
	Map<Long, Long> owners = new HashMap<>();

	Map<Long, Map<Long, Reply>> results = new HashMap<>();

	Map<Long, Long> acknowledged = new HashMap<>();

	Map<String, MemberStatus> reports = new HashMap<>();

	List<FeedItem> feed = new ArrayList<>();

	Limits limits = DefaultLimits.limits();

	int formatLevel = 1;

	long nextLease = 1;

	long revision;

	long time;

	long trimmedTo;

	/**
	 * Applies a command. The details of a failure are copied from the real state
	 * machine's reply.
	 */
	Reply apply(long now, Command command, Reply real) {
		this.time = Math.max(this.time, now);
		long session = command.getSession();
		long number = command.getNumber();
		if (session != 0) {
			if (!this.results.containsKey(session)) {
				return failed(Refused.because(Failure.Code.SESSION_NOT_FOUND, "" + session), real);
			}
			if (owner(session) != command.getOwner()) {
				return failed(Refused.because(Failure.Code.NOT_OWNER, "" + session), real);
			}
			if (number < 1 || command.getAcknowledgedBelow() > number) {
				return failed(Refused.because(Failure.Code.INVALID, "" + number), real);
			}
			if (number < this.acknowledged.get(session)) {
				return failed(Refused.because(Failure.Code.RESULT_FORGOTTEN, "" + number), real);
			}
			Reply first = this.results.get(session).get(number);
			if (first != null) {
				acknowledge(session, command.getAcknowledgedBelow());
				return first;
			}
			if (this.results.get(session)
				.keySet()
				.stream()
				.filter((n) -> n >= command.getAcknowledgedBelow())
				.count() >= this.limits.getMaxSessionWindow()) {
				acknowledge(session, command.getAcknowledgedBelow());
				return failed(Refused.because(Failure.Code.WINDOW_FULL, "" + session, this.results.get(session).size(),
						this.limits.getMaxSessionWindow()), real);
			}
		}
		ReferenceModel before = copy();
		long bytes = storeBytes();
		try {
			ReferenceCommands commands = new ReferenceCommands(this, command.getReservedKeys(), command.getOwner());
			Reply reply = commands.run(command).setRevision(this.revision).build();
			return keep(command, reply, commands.stored, bytes);
		}
		catch (Refused ex) {
			become(before);
			try {
				return keep(command, failed(ex, real),
						ex.failure.hasFound() ? List.of(ex.failure.getFound().getKey()) : List.of(), bytes);
			}
			catch (Refused full) {
				become(before);
				return keep(command, failed(full, real), List.of(), bytes);
			}
		}
	}

	private Reply keep(Command command, Reply reply, List<String> stored, long bytesBefore) {
		if (this.results.containsKey(command.getSession())) {
			acknowledge(command.getSession(), command.getAcknowledgedBelow());
			this.results.get(command.getSession()).put(command.getNumber(), reply);
		}
		long bytes = storeBytes();
		long limit = this.limits.getMaxStoreBytes();
		if (bytes > limit && bytes > bytesBefore && !stored.isEmpty()) {
			if (!stored.stream().allMatch((key) -> key.startsWith("_cluster/"))) {
				throw Refused.because(Failure.Code.STORE_FULL, "store", bytes, limit);
			}
			long reserved = this.entries.values()
				.stream()
				.filter((entry) -> entry.getKey().startsWith("_cluster/"))
				.mapToLong((entry) -> 192 + entry.getSerializedSize())
				.sum();
			if (Math.min(reserved, bytes - limit) > this.limits.getReserveBytes()) {
				throw Refused.because(Failure.Code.STORE_FULL, "store", reserved, this.limits.getReserveBytes());
			}
		}
		trim();
		return reply;
	}

	long owner(long lease) {
		return this.owners.getOrDefault(lease, 0L);
	}

	private Reply failed(Refused refused, Reply real) {
		Failure details = (real.getFailure().getCode() == refused.failure.getCode()) ? real.getFailure()
				: Failure.getDefaultInstance();
		refused.failure.setRule(details.getRule()).setPart(details.getPart()).setPartNumber(details.getPartNumber());
		if (details.getCode() == Failure.Code.INVALID || details.getCode() == Failure.Code.RESULT_FORGOTTEN) {
			refused.failure.setActual(details.getActual()).setBound(details.getBound());
		}
		return Reply.newBuilder().setRevision(this.revision).setFailure(refused.failure).build();
	}

	private void acknowledge(long session, long below) {
		this.acknowledged.merge(session, below, Math::max);
		this.results.get(session).keySet().removeIf((number) -> number < below);
	}

	private void trim() {
		while (this.feed.size() > this.limits.getFeedMaxItems() || feedBytes() > this.limits.getFeedMaxBytes()) {
			int batch = 1;
			while (this.feed.get(batch - 1).getMore()) {
				batch++;
			}
			if (batch == this.feed.size()) {
				return;
			}
			this.feed.subList(0, batch).clear();
			this.trimmedTo += batch;
		}
	}

	long feedBytes() {
		return this.feed.stream().mapToLong(MessageLite::getSerializedSize).sum();
	}

	long storeBytes() {
		List<MessageLite> all = new ArrayList<>(this.entries.values());
		all.addAll(this.reports.values());
		this.results.values().forEach((session) -> all.addAll(session.values()));
		return all.stream().mapToLong((message) -> 192 + message.getSerializedSize()).sum();
	}

	private ReferenceModel copy() {
		ReferenceModel copy = new ReferenceModel();
		copy.become(this);
		return copy;
	}

	private void become(ReferenceModel other) {
		this.entries = new HashMap<>(other.entries);
		this.leases = new HashMap<>(other.leases);
		this.owners = new HashMap<>(other.owners);
		this.results = new HashMap<>();
		other.results.forEach((session, results) -> this.results.put(session, new HashMap<>(results)));
		this.acknowledged = new HashMap<>(other.acknowledged);
		this.reports = new HashMap<>(other.reports);
		this.feed = new ArrayList<>(other.feed);
		this.limits = other.limits;
		this.formatLevel = other.formatLevel;
		this.nextLease = other.nextLease;
		this.revision = other.revision;
		this.time = other.time;
		this.trimmedTo = other.trimmedTo;
	}

	/** Thrown when a command is rejected and must leave the state unchanged. */
	static final class Refused extends RuntimeException {

		private static final long serialVersionUID = 1L;

		final transient Failure.Builder failure;

		private Refused(Failure.Builder failure) {
			this.failure = failure;
		}

		static Refused because(Failure.Code code, String subject) {
			return new Refused(Failure.newBuilder().setCode(code).setSubject(subject));
		}

		static Refused because(Failure.Code code, String subject, long actual, long bound) {
			Refused refused = because(code, subject);
			refused.failure.setActual(actual).setBound(bound);
			return refused;
		}

	}

}
