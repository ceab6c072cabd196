package io.submarine.cluster.internal.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.DeleteResult;
import io.submarine.cluster.internal.protocol.Deletion;
import io.submarine.cluster.internal.protocol.Done;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.Increment;
import io.submarine.cluster.internal.protocol.IncrementResult;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LeaseResult;
import io.submarine.cluster.internal.protocol.MemberChange;
import io.submarine.cluster.internal.protocol.MemberReport;
import io.submarine.cluster.internal.protocol.MemberState;
import io.submarine.cluster.internal.protocol.MemberStatus;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.OperationResult;
import io.submarine.cluster.internal.protocol.PublishResult;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.PutResult;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.protocol.TransactionResult;
import io.submarine.cluster.internal.state.ReferenceModel.Refused;

/** Applies commands to the {@link ReferenceModel}. */
final class ReferenceCommands {

	private final ReferenceModel model;

	private final boolean reserved;

	private final long owner;

	/**
	 * The keys of the entries that the command writes, or that its session caches as part
	 * of the result.
	 */
	final List<String> stored = new ArrayList<>();

	private int feedBatchBegin;

	ReferenceCommands(ReferenceModel model, boolean reserved, long owner) {
		this.owner = owner;
		this.model = model;
		this.reserved = reserved;
		this.feedBatchBegin = model.feed.size();
	}

	Reply.Builder run(Command command) {
		Reply.Builder reply = Reply.newBuilder();
		switch (command.getOperationCase()) {
			case PUT -> {
				check(command.getPut());
				version(command.getPut().getKey(), command.getPut().hasExpectedVersion(),
						command.getPut().getExpectedVersion());
				reply.setPut(put(command.getPut()));
			}
			case DELETE -> {
				checkWritten(command.getDelete().getKey());
				version(command.getDelete().getKey(), command.getDelete().hasExpectedVersion(),
						command.getDelete().getExpectedVersion());
				reply.setDelete(delete(command.getDelete().getKey()));
			}
			case RELAY -> throw new IllegalArgumentException("The model has no outboxes");
			case INCREMENT -> reply.setIncrement(increment(command.getIncrement()));
			case TRANSACTION -> reply.setTransaction(transaction(command.getTransaction()));
			case PUBLISH -> {
				check(command.getPublish().getEvent());
				reply.setPublish(publish(command.getPublish().getEvent()));
			}
			case LEASE_GRANT -> reply.setLease(grant(command.getLeaseGrant().getTtlMillis(), this.reserved));
			case SESSION_OPEN -> {
				LeaseResult lease = grant(command.getSessionOpen().getTtlMillis(), true);
				this.model.results.put(lease.getId(), new HashMap<>());
				this.model.acknowledged.put(lease.getId(), 1L);
				reply.setLease(lease);
			}
			case LEASE_REVOKE -> {
				long id = command.getLeaseRevoke().getLeaseId();
				if (!this.model.leases.containsKey(id)) {
					throw Refused.because(Failure.Code.LEASE_NOT_FOUND, "" + id);
				}
				boolean member = this.model.entries.values()
					.stream()
					.anyMatch((entry) -> entry.getLeaseId() == id && isMember(entry.getKey()));
				if (!member && this.model.owners.getOrDefault(id, this.owner) != this.owner) {
					throw Refused.because(Failure.Code.NOT_OWNER, "" + id);
				}
				end(id, Deletion.Cause.LEASE_REVOKED);
			}
			case LEASE_EXPIRE ->
				command.getLeaseExpire().getLeaseIdsList().forEach((id) -> end(id, Deletion.Cause.LEASE_EXPIRED));
			case CANCEL -> throw Refused.because(Failure.Code.CANCELED, "" + command.getNumber());
			case SESSION_CLOSE -> {
				if (command.getSession() == 0) {
					throw Refused.because(Failure.Code.INVALID, "0");
				}
				end(command.getSession(), Deletion.Cause.LEASE_REVOKED);
			}
			case MEMBER_REPORT -> report(command.getMemberReport());
			case CONFIGURE -> {
				this.model.limits = this.model.limits.toBuilder().mergeFrom(command.getConfigure().getLimits()).build();
				this.model.formatLevel = Math.max(this.model.formatLevel, command.getConfigure().getFormatLevel());
			}
			case EXPIRE -> this.model.entries.values()
				.stream()
				.filter((entry) -> entry.getExpiresAtMillis() != 0 && entry.getExpiresAtMillis() <= this.model.time)
				.sorted(Comparator.comparingLong(Entry::getExpiresAtMillis).thenComparing(Entry::getKey))
				.toList()
				.forEach((entry) -> {
					remove(entry.getKey(), Deletion.Cause.EXPIRED);
					this.feedBatchBegin = this.model.feed.size();
				});
			case LEASE_MARK, TASK_EDIT, REGISTER, WORK, OPERATION_NOT_SET ->
				throw Refused.because(Failure.Code.UNSUPPORTED, "command");
		}
		if (reply.getResultCase() == Reply.ResultCase.RESULT_NOT_SET) {
			reply.setDone(Done.getDefaultInstance());
		}
		return reply;
	}

	private void checkWritten(String key) {
		checkKey(key);
		if ((key + "/").startsWith("_cluster/")
				&& !(this.reserved && key.matches("_cluster/(servers|interpreters|locks|jobs)/.+"))) {
			throw Refused.because(Failure.Code.RESERVED_KEY, key);
		}
	}

	private static void checkKey(String key) {
		if (Keys.problem(key) != null) {
			throw Refused.because(Failure.Code.INVALID, key);
		}
	}

	private void check(Put put) {
		checkWritten(put.getKey());
		tooLarge(put.getKey(), put.getValue().size(), this.model.limits.getMaxValueBytes());
		if (put.getTtlMillis() < 0) {
			throw Refused.because(Failure.Code.INVALID, put.getKey());
		}
	}

	private void check(Event event) {
		if (event.getId().isEmpty() || event.getType().isEmpty()) {
			throw Refused.because(Failure.Code.INVALID, event.getType());
		}
		if (!List.of("", "SERVER", "CLIENT").contains(event.getTargetKind())) {
			throw Refused.because(Failure.Code.INVALID, event.getTargetKind());
		}
		tooLarge(event.getType(), event.getPayload().size(), this.model.limits.getMaxValueBytes());
	}

	private static void tooLarge(String subject, long actual, long bound) {
		if (actual > bound) {
			throw Refused.because(Failure.Code.TOO_LARGE, subject, actual, bound);
		}
	}

	private void version(String key, boolean conditional, long expected) {
		Entry entry = this.model.entries.get(key);
		if (conditional && expected < 0) {
			throw Refused.because(Failure.Code.INVALID, key);
		}
		if (conditional && expected != ((entry == null) ? 0 : entry.getVersion())) {
			Refused refused = Refused.because(Failure.Code.CONDITION_FAILED, key);
			refused.failure.setBound(expected);
			if (entry != null) {
				refused.failure.setFound(entry);
			}
			throw refused;
		}
	}

	private PutResult put(Put put) {
		this.stored.add(put.getKey());
		String key = put.getKey();
		Entry old = this.model.entries.get(key);
		long oldLease = (old == null) ? 0 : old.getLeaseId();
		long lease = (put.getKeepLease() && old != null) ? oldLease : put.getLeaseId();
		if (lease != 0 && !this.model.leases.containsKey(lease)) {
			throw Refused.because(Failure.Code.LEASE_NOT_FOUND, "" + lease);
		}
		checkOwner(key, lease);
		if (old != null && !(isMember(key) && lease > oldLease)) {
			checkOwner(key, oldLease);
		}
		Entry.Builder entry = Entry.newBuilder().setKey(key).setValue(put.getValue()).setLeaseId(lease);
		entry.setModRevision(this.model.revision + 1);
		entry.setCreateRevision((old == null) ? this.model.revision + 1 : old.getCreateRevision());
		entry.setVersion((old == null) ? 1 : old.getVersion() + 1);
		if (put.getKeepLease() && old != null) {
			entry.setExpiresAtMillis(old.getExpiresAtMillis());
		}
		else if (put.getTtlMillis() != 0) {
			entry.setExpiresAtMillis(this.model.time + put.getTtlMillis());
		}
		this.model.entries.put(key, entry.build());
		feed(FeedItem.newBuilder().setPut(entry));
		if (isMember(key) && (old == null || oldLease != lease)) {
			this.model.reports.remove(key);
			member(key, MemberChange.Kind.JOINED, lease);
		}
		return PutResult.newBuilder()
			.setVersion(entry.getVersion())
			.setCreateRevision(entry.getCreateRevision())
			.setModRevision(entry.getModRevision())
			.setLeaseId(lease)
			.setExpiresAtWallMillis(entry.getExpiresAtMillis())
			.build();
	}

	private IncrementResult increment(Increment increment) {
		String key = increment.getKey();
		checkKey(key);
		if (key.startsWith("_cluster/")) {
			throw Refused.because(Failure.Code.RESERVED_KEY, key);
		}
		long expiry = this.model.entries.getOrDefault(key, Entry.getDefaultInstance()).getExpiresAtMillis();
		if (expiry != 0 && expiry <= this.model.time) {
			remove(key, Deletion.Cause.EXPIRED);
		}
		Entry old = this.model.entries.get(key);
		long sum;
		try {
			sum = Math.addExact((old == null) ? 0 : Long.parseLong(old.getValue().toStringUtf8()),
					increment.getDelta());
		}
		catch (NumberFormatException | ArithmeticException ex) {
			throw Refused.because(Failure.Code.INVALID, key);
		}
		Put put = Put.newBuilder()
			.setKey(key)
			.setValue(ByteString.copyFromUtf8(Long.toString(sum)))
			.setKeepLease(old != null)
			.setLeaseId(increment.getLeaseId())
			.setTtlMillis(increment.getTtlMillis())
			.build();
		check(put);
		return IncrementResult.newBuilder().setValue(sum).setPut(put(put)).build();
	}

	private void checkOwner(String key, long lease) {
		if (key.matches("_cluster/(servers|interpreters|locks)/.+") && this.model.owner(lease) != this.owner) {
			throw Refused.because(Failure.Code.NOT_OWNER, key);
		}
	}

	private DeleteResult delete(String key) {
		if (!this.model.entries.containsKey(key)) {
			return DeleteResult.getDefaultInstance();
		}
		checkOwner(key, this.model.entries.get(key).getLeaseId());
		long at = this.model.revision + 1;
		remove(key, Deletion.Cause.DELETED);
		return DeleteResult.newBuilder().setDeleted(true).setRevision(at).build();
	}

	private void remove(String key, Deletion.Cause cause) {
		Entry entry = this.model.entries.remove(key);
		feed(FeedItem.newBuilder().setDeletion(Deletion.newBuilder().setKey(key).setCause(cause)));
		if (isMember(key)) {
			this.model.reports.remove(key);
			member(key, (cause == Deletion.Cause.LEASE_EXPIRED) ? MemberChange.Kind.LOST : MemberChange.Kind.LEFT,
					entry.getLeaseId());
		}
	}

	private PublishResult publish(Event event) {
		String target = event.getTarget();
		List<String> places = new ArrayList<>();
		if (!event.getTargetKind().equals("SERVER")) {
			places.add("_cluster/interpreters/" + target);
		}
		if (!event.getTargetKind().equals("CLIENT")) {
			places.add("_cluster/servers/" + target);
		}
		if (!target.isEmpty() && places.stream().noneMatch(this.model.entries::containsKey)) {
			throw Refused.because(Failure.Code.TARGET_NOT_FOUND, target);
		}
		feed(FeedItem.newBuilder().setEvent(event));
		return PublishResult.newBuilder().setRevision(this.model.revision).build();
	}

	private TransactionResult transaction(Transaction transaction) {
		List<Operation> all = new ArrayList<>(transaction.getSuccessList());
		all.addAll(transaction.getFailureList());
		for (int count : new int[] { transaction.getCompareCount(), transaction.getSuccessCount(),
				transaction.getFailureCount() }) {
			tooLarge("transaction", count, this.model.limits.getMaxTransactionOperations());
		}
		transaction.getCompareList().forEach(ReferenceCommands::check);
		all.forEach(this::check);
		boolean succeeded = transaction.getCompareList().stream().allMatch(this::holds);
		TransactionResult.Builder result = TransactionResult.newBuilder().setSucceeded(succeeded);
		for (Operation operation : succeeded ? transaction.getSuccessList() : transaction.getFailureList()) {
			OperationResult.Builder one = OperationResult.newBuilder();
			switch (operation.getOperationCase()) {
				case PUT -> one.setPut(put(operation.getPut()));
				case DELETE -> one.setDelete(delete(operation.getDelete().getKey()));
				case PUBLISH -> one.setPublish(publish(operation.getPublish().getEvent()));
				default -> {
					Entry entry = this.model.entries.get(operation.getGet().getKey());
					one.setGet((entry == null) ? GetResult.newBuilder() : GetResult.newBuilder().setEntry(entry));
					if (entry != null) {
						this.stored.add(entry.getKey());
					}
				}
			}
			result.addResults(one);
		}
		return result.build();
	}

	private void check(Operation operation) {
		switch (operation.getOperationCase()) {
			case PUT -> {
				if (operation.getPut().hasExpectedVersion()) {
					throw Refused.because(Failure.Code.INVALID, operation.getPut().getKey());
				}
				check(operation.getPut());
			}
			case DELETE -> checkWritten(operation.getDelete().getKey());
			case GET -> checkKey(operation.getGet().getKey());
			case PUBLISH -> check(operation.getPublish().getEvent());
			case TASK_EDIT, OPERATION_NOT_SET -> throw Refused.because(Failure.Code.UNSUPPORTED, "operation");
		}
	}

	private static void check(Compare compare) {
		checkKey(compare.getKey());
		if (compare.getOperandCase() == Compare.OperandCase.OPERAND_NOT_SET) {
			throw Refused.because(Failure.Code.UNSUPPORTED, "compare");
		}
		if (compare.hasValue() && compare.getRelationValue() > 1) {
			throw Refused.because(Failure.Code.INVALID, compare.getKey());
		}
	}

	private boolean holds(Compare compare) {
		Entry entry = this.model.entries.get(compare.getKey());
		if (compare.hasValue()) {
			boolean same = entry != null && compare.getValue().equals(entry.getValue());
			return same != (compare.getRelation() == Compare.Relation.NOT_EQUAL);
		}
		long number = 0;
		long operand = compare.getVersion() + compare.getCreateRevision() + compare.getModRevision()
				+ compare.getLeaseId();
		if (entry != null) {
			number = compare.hasVersion() ? entry.getVersion() : compare.hasCreateRevision() ? entry.getCreateRevision()
					: compare.hasModRevision() ? entry.getModRevision() : entry.getLeaseId();
		}
		int order = Long.compare(number, operand);
		return switch (compare.getRelation()) {
			case EQUAL -> order == 0;
			case NOT_EQUAL -> order != 0;
			case LESS -> order < 0;
			default -> order > 0;
		};
	}

	private LeaseResult grant(long ttl, boolean ofLibrary) {
		if (ttl < 1) {
			throw Refused.because(Failure.Code.INVALID, "" + ttl);
		}
		long count = this.model.leases.size() + 1L;
		long limit = this.model.limits.getMaxLeases();
		if (ofLibrary) {
			this.model.owners.put(this.model.nextLease, this.owner);
			if (Math.min(this.model.owners.size(), count - limit) > this.model.limits.getReserveLeases()) {
				throw Refused.because(Failure.Code.STORE_FULL, "leases", this.model.owners.size(),
						this.model.limits.getReserveLeases());
			}
		}
		else if (count > limit) {
			throw Refused.because(Failure.Code.STORE_FULL, "leases", count, limit);
		}
		this.model.leases.put(this.model.nextLease, ttl);
		return LeaseResult.newBuilder().setId(this.model.nextLease++).setTtlMillis(ttl).build();
	}

	private void end(long lease, Deletion.Cause cause) {
		if (this.model.leases.remove(lease) != null) {
			this.model.owners.remove(lease);
			this.model.results.remove(lease);
			this.model.acknowledged.remove(lease);
			this.model.entries.values()
				.stream()
				.filter((entry) -> entry.getLeaseId() == lease)
				.map(Entry::getKey)
				.sorted()
				.toList()
				.forEach((key) -> {
					remove(key, cause);
					this.feedBatchBegin = this.model.feed.size();
				});
		}
	}

	private void report(MemberReport report) {
		for (MemberStatus status : report.getMembersList()) {
			String key = status.getKey();
			Entry entry = this.model.entries.get(key);
			if (!isMember(key) || entry == null || entry.getLeaseId() != status.getLeaseId()) {
				continue;
			}
			MemberStatus old = this.model.reports.put(key, status);
			if (status.getUsage().size() > this.model.limits.getMaxValueBytes()
					|| this.model.storeBytes() > this.model.limits.getMaxStoreBytes()) {
				this.model.reports.put(key, status.toBuilder().setUsage(ByteString.EMPTY).build());
			}
			boolean was = old != null && old.getState() == MemberState.MEMBER_STATE_SUSPECT;
			boolean is = status.getState() == MemberState.MEMBER_STATE_SUSPECT;
			if (was != is) {
				member(key, is ? MemberChange.Kind.SUSPECT : MemberChange.Kind.RECOVERED, entry.getLeaseId());
			}
			this.feedBatchBegin = this.model.feed.size();
		}
	}

	private static boolean isMember(String key) {
		return key.matches("_cluster/(servers|interpreters)/.+");
	}

	private void member(String key, MemberChange.Kind kind, long lease) {
		feed(FeedItem.newBuilder().setMember(MemberChange.newBuilder().setKey(key).setKind(kind).setLeaseId(lease)));
	}

	private void feed(FeedItem.Builder item) {
		int last = this.model.feed.size() - 1;
		if (last >= this.feedBatchBegin) {
			this.model.feed.set(last, this.model.feed.get(last).toBuilder().setMore(true).build());
		}
		this.model.feed.add(item.setRevision(++this.model.revision).setTimeMillis(this.model.time).build());
	}

}
