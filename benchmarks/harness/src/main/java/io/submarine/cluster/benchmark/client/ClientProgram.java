package io.submarine.cluster.benchmark.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

import io.submarine.cluster.benchmark.CommandLoop;
import io.submarine.cluster.benchmark.CommandLoop.Command;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.Workload.Operation;

/**
 * A process that runs workloads. A workload that fails is reported in the field
 * {@code error} of the answer, so that the process remains available for the next row.
 */
public final class ClientProgram {

	private final Map<String, Workload> workloads;

	private Operation operation;

	private ClientProgram(Map<String, Workload> workloads) {
		this.workloads = workloads;
	}

	/** Answers requests for the workloads of a store, until the parent process ends. */
	public static void run(Store store) {
		run(StoreWorkloads.of(store), Map.of("fail-over", (request) -> FailOver.run(store, request), "settle",
				(request) -> FailOver.putUntilAcknowledged(store)));
	}

	/**
	 * Answers requests until the parent process ends.
	 * @param more further commands
	 */
	public static void run(Map<String, Workload> workloads, Map<String, Command> more) {
		ClientProgram program = new ClientProgram(workloads);
		Map<String, Command> commands = new HashMap<>(Map.of("prepare", reporting(program::prepare), "run",
				reporting(program::slice), "end", reporting((request) -> end())));
		commands.putAll(more);
		CommandLoop.run(commands);
	}

	/**
	 * Returns an answer of this program.
	 * @throws IllegalStateException if it reports a failed workload
	 */
	public static Message checked(Message answer) {
		if (answer.fields().containsKey("error")) {
			throw new IllegalStateException(answer.text("error"));
		}
		return answer;
	}

	private Message prepare(Message request) throws Exception {
		Trial trial = Trial.begin(request);
		String name = request.text("workload");
		this.operation = Objects.requireNonNull(this.workloads.get(name), "No workload named " + name).prepare(trial);
		return Message.of("done").with("port", Trial.port());
	}

	private Message slice(Message request) throws Exception {
		return Slice.run(this.operation, Trial.current().callers(), Duration.ofMillis(request.number("millis")),
				Duration.ofMillis(request.number("interval")));
	}

	private static Message end() throws Exception {
		Trial.current().end();
		return Message.of("done");
	}

	private static Command reporting(Command command) {
		return (request) -> {
			try {
				return command.carryOut(request);
			}
			catch (Exception ex) {
				ex.printStackTrace();
				return Message.of("done").with("error", ex);
			}
		};
	}

}
