package io.submarine.cluster.internal.state;

import java.util.List;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Done;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.TaskEditResult;

/**
 * Executes a command on a draft by dispatching it to the class that implements the
 * operation. A rejected command throws a {@link RejectedException}.
 */
final class Operations {

	private Operations() {
	}

	static Reply.Builder apply(Draft draft, Command command) {
		boolean reserved = command.getReservedKeys();
		// The reply defaults to "done". Operations that have a result overwrite that
		// default.
		Reply.Builder reply = Reply.newBuilder().setDone(Done.getDefaultInstance());
		switch (command.getOperationCase()) {
			case PUT -> reply.setPut(EntryOperations.put(draft, command.getPut(), reserved));
			case INCREMENT -> reply.setIncrement(EntryOperations.increment(draft, command.getIncrement()));
			case DELETE -> reply.setDelete(EntryOperations.delete(draft, command.getDelete(), reserved));
			case TRANSACTION ->
				reply.setTransaction(TransactionOperation.apply(draft, command.getTransaction(), reserved));
			case PUBLISH -> reply.setPublish(PublishOperation.apply(draft, command.getPublish()));
			case LEASE_GRANT ->
				reply.setLease(LeaseOperations.grant(draft, command.getLeaseGrant().getTtlMillis(), reserved));
			case LEASE_REVOKE -> LeaseOperations.revoke(draft, command.getLeaseRevoke().getLeaseId());
			case LEASE_MARK -> LeaseOperations.mark(draft, command.getLeaseMark());
			case LEASE_EXPIRE -> LeaseOperations.expire(draft, command.getLeaseExpire().getLeaseIdsList());
			case SESSION_OPEN ->
				reply.setLease(LeaseOperations.openSession(draft, command.getSessionOpen().getTtlMillis()));
			case SESSION_CLOSE -> LeaseOperations.closeSession(draft, command.getSession());
			case CANCEL -> throw canceled(draft, command);
			case MEMBER_REPORT -> MemberOperations.report(draft, command.getMemberReport());
			case CONFIGURE -> ConfigureOperation.apply(draft, command.getConfigure());
			case TASK_EDIT -> edit(draft, command, reply);
			case REGISTER -> reply.setRegister(TaskRegistrations.apply(draft, command.getRegister()));
			case WORK -> reply.setWork(TaskWork.apply(draft, command.getWork()));
			case RELAY -> reply.setRelay(RelayOperation.apply(draft, command.getRelay(), reserved));
			case EXPIRE -> {
				EntryOperations.expire(draft);
				TransientOperations.expire(draft);
			}
			case OPERATION_NOT_SET -> throw RejectedException.unsupported("command");
		}
		if (command.hasClaim() && draft.tasks.isFair()) {
			reply.setClaim(TaskWork.apply(draft, command.getClaim()));
		}
		TransientOperations.enforceQuotas(draft);
		return reply;
	}

	private static void edit(Draft draft, Command command, Reply.Builder reply) {
		List<TaskEditResult.Outcome> outcomes = TaskEdits.apply(draft, command.getTaskEdit());
		if (draft.tasks.isFair()) {
			reply.setTaskEdit(
					TaskEditResult.newBuilder().addAllOutcomes(outcomes).setNearlyFull(TaskQuota.isNearlyFull(draft)));
		}
	}

	private static RejectedException canceled(Draft draft, Command command) {
		Failure failure = command.getCancel().getFailure();
		return (DryRun.exceedsLimit(failure) && FormatLevel.THIRD.appliesAt(draft.formatLevel))
				? RejectedException.of(failure)
				: RejectedException.of(Failure.Code.CANCELED, Long.toString(command.getNumber()));
	}

}
