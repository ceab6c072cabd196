package io.submarine.cluster.internal.protocol;

/**
 * Checks the text of a command that was built in this process. Half a surrogate pair
 * becomes a question mark in the log, so the leader would apply another command than its
 * peers. Commands that came over the network were parsed from such bytes.
 */
public final class CommandText {

	private CommandText() {
	}

	/**
	 * Checks a command that a client may send.
	 * @param command the command
	 * @return whether all of its text is valid Unicode
	 */
	public static boolean isValid(Command command) {
		return switch (command.getOperationCase()) {
			case PUT -> isValid(command.getPut().getKey());
			case DELETE -> isValid(command.getDelete().getKey());
			case PUBLISH -> isValid(command.getPublish().getEvent());
			case TRANSACTION -> isValid(command.getTransaction());
			default -> true;
		};
	}

	private static boolean isValid(Transaction transaction) {
		return transaction.getCompareList().stream().allMatch((compare) -> isValid(compare.getKey()))
				&& transaction.getSuccessList().stream().allMatch(CommandText::isValid)
				&& transaction.getFailureList().stream().allMatch(CommandText::isValid);
	}

	private static boolean isValid(Operation operation) {
		return isValid(operation.getPut().getKey()) && isValid(operation.getDelete().getKey())
				&& isValid(operation.getGet().getKey()) && isValid(operation.getPublish().getEvent());
	}

	private static boolean isValid(Event event) {
		return isValid(event.getId()) && isValid(event.getType()) && isValid(event.getOrigin())
				&& isValid(event.getTarget()) && isValid(event.getTargetKind())
				&& event.getHeadersList()
					.stream()
					.allMatch((header) -> isValid(header.getName()) && isValid(header.getValue()));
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
