package io.submarine.cluster.internal.client.observation;

import java.util.Map;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.Header;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskKeys;

/**
 * Adds headers, such as the trace context, to all events that a command publishes, and to
 * all tasks that it stores. An added header replaces any existing header with the same
 * name.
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
		if (command.hasTaskEdit()) {
			return command.toBuilder().setTaskEdit(add(command.getTaskEdit(), headers)).build();
		}
		if (!command.hasTransaction()) {
			return command;
		}
		Command.Builder changed = command.toBuilder();
		changed.getTransactionBuilder().getSuccessBuilderList().forEach((operation) -> add(operation, headers));
		changed.getTransactionBuilder().getFailureBuilderList().forEach((operation) -> add(operation, headers));
		return changed.build();
	}

	static TaskEdit add(TaskEdit edit, Map<String, String> headers) {
		TaskEdit.Builder changed = edit.toBuilder();
		headers.forEach((name, value) -> changed.addHeaders(Header.newBuilder().setName(name).setValue(value)));
		return TaskKeys.stores(edit) ? changed.build() : edit;
	}

	private static void add(Operation.Builder operation, Map<String, String> headers) {
		if (operation.hasPublish()) {
			add(operation.getPublishBuilder().getEventBuilder(), headers);
		}
		else if (operation.hasTaskEdit()) {
			operation.setTaskEdit(add(operation.getTaskEdit(), headers));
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
