package io.submarine.cluster.internal.protocol;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

/**
 * Checks that the strings in a command that was built in this process are valid Unicode.
 * <p>
 * Serializing the command for the Raft log turns an unpaired surrogate into a question
 * mark. The leader, which still has the original object, would then apply a different
 * command than its followers. Commands received over the network do not need this check,
 * because they were parsed from serialized bytes.
 */
public final class CommandText {

	private CommandText() {
	}

	/**
	 * Returns whether all strings in a client command are valid Unicode.
	 * @param command a command of a type that clients are allowed to send
	 * @return {@code true} if no string contains an unpaired surrogate
	 */
	public static boolean isValid(Command command) {
		if (command.hasClaim() && !isValid(command.getClaim())) {
			return false;
		}
		return switch (command.getOperationCase()) {
			case PUT -> isValid(command.getPut());
			case INCREMENT -> isValid(command.getIncrement().getKey());
			case DELETE -> isValid(command.getDelete().getKey());
			case PUBLISH -> isValid(command.getPublish().getEvent());
			case TRANSACTION -> isValid(command.getTransaction());
			case TASK_EDIT -> isValid(command.getTaskEdit());
			case RELAY -> isValid(command.getRelay().getOutbox())
					&& command.getRelay().getRowsList().stream().allMatch((row) -> isValid(row.getOperation()));
			case WORK -> isValid(command.getWork());
			// This rare command has too many strings to list them.
			case REGISTER -> survivesSerialization(command);
			default -> true;
		};
	}

	private static boolean isValid(Transaction transaction) {
		return transaction.getCompareList().stream().allMatch((compare) -> isValid(compare.getKey()))
				&& transaction.getSuccessList().stream().allMatch(CommandText::isValid)
				&& transaction.getFailureList().stream().allMatch(CommandText::isValid);
	}

	private static boolean isValid(Operation operation) {
		return isValid(operation.getPut()) && isValid(operation.getDelete().getKey())
				&& isValid(operation.getGet().getKey()) && isValid(operation.getPublish().getEvent())
				&& isValid(operation.getTaskEdit());
	}

	private static boolean isValid(TaskEdit edit) {
		return isValid(edit.getKey()) && isValid(edit.getGroup()) && isValid(edit.getSchedule())
				&& edit.getHeadersList().stream().allMatch(CommandText::isValid)
				&& edit.getEditsList().stream().allMatch(CommandText::isValid);
	}

	private static boolean isValid(Work work) {
		return isValid(work.getInstance()) && work.getAvoidedList().stream().allMatch(CommandText::isValid)
				&& work.getCapacitiesList().stream().allMatch((capacity) -> isValid(capacity.getQueue()))
				&& work.getPlansList()
					.stream()
					.allMatch((plan) -> isValid(plan.getKey()) && isValid(plan.getSchedule()))
				&& work.getResultsList()
					.stream()
					.allMatch((run) -> isValid(run.getKey()) && isValid(run.getFailure()) && isValid(run.getMessage())
							&& run.getAddedList().stream().allMatch(CommandText::isValid));
	}

	private static boolean isValid(TaskKey key) {
		return isValid(key.getType()) && isValid(key.getId());
	}

	private static boolean isValid(TaskSchedule schedule) {
		return isValid(schedule.getCron()) && isValid(schedule.getZone());
	}

	private static boolean isValid(Header header) {
		return isValid(header.getName()) && isValid(header.getValue());
	}

	private static boolean survivesSerialization(Message message) {
		try {
			return message.getParserForType().parseFrom(message.toByteString()).equals(message);
		}
		catch (InvalidProtocolBufferException ex) {
			return false;
		}
	}

	private static boolean isValid(Put put) {
		return isValid(put.getKey()) && isValid(put.getOwner());
	}

	private static boolean isValid(Event event) {
		return isValid(event.getId()) && isValid(event.getType()) && isValid(event.getOrigin())
				&& isValid(event.getTarget()) && isValid(event.getTargetKind())
				&& event.getHeadersList().stream().allMatch(CommandText::isValid);
	}

	private static boolean isValid(String text) {
		int at = 0;
		while (at < text.length()) {
			int codePoint = text.codePointAt(at);
			if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
				return false;
			}
			at += Character.charCount(codePoint);
		}
		return true;
	}

}
