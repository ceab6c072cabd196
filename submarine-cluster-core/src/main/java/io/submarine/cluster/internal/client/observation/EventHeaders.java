package io.submarine.cluster.internal.client.observation;

import java.util.Map;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.Header;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Transaction;

/**
 * Adds headers, such as the trace context, to all events that a command publishes. An
 * added header replaces any existing header with the same name.
 */
final class EventHeaders {

	private EventHeaders() {
	}

	static Command add(Command command, Map<String, String> headers) {
		if (headers.isEmpty()) {
			return command;
		}
		if (command.hasPublish()) {
			Command.Builder changed = command.toBuilder();
			add(changed.getPublishBuilder().getEventBuilder(), headers);
			return changed.build();
		}
		return publishes(command.getTransaction())
				? command.toBuilder().setTransaction(add(command.getTransaction(), headers)).build() : command;
	}

	private static boolean publishes(Transaction transaction) {
		return transaction.getSuccessList().stream().anyMatch(Operation::hasPublish)
				|| transaction.getFailureList().stream().anyMatch(Operation::hasPublish);
	}

	private static Transaction add(Transaction transaction, Map<String, String> headers) {
		Transaction.Builder changed = transaction.toBuilder();
		changed.getSuccessBuilderList().forEach((operation) -> add(operation, headers));
		changed.getFailureBuilderList().forEach((operation) -> add(operation, headers));
		return changed.build();
	}

	private static void add(Operation.Builder operation, Map<String, String> headers) {
		if (operation.hasPublish()) {
			add(operation.getPublishBuilder().getEventBuilder(), headers);
		}
	}

	private static void add(Event.Builder event, Map<String, String> headers) {
		for (int i = event.getHeadersCount() - 1; i >= 0; i--) {
			if (headers.containsKey(event.getHeaders(i).getName())) {
				event.removeHeaders(i);
			}
		}
		headers.forEach((name, value) -> event.addHeaders(Header.newBuilder().setName(name).setValue(value)));
	}

}
