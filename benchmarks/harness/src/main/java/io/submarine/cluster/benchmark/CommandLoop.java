package io.submarine.cluster.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Map;

import com.sun.management.ThreadMXBean;

/**
 * The main thread of a benchmark process: answers requests of the parent process until
 * standard input is closed. So no process outlives the program that started it.
 */
public final class CommandLoop {

	/** The beginning of a line with an answer. All other lines are log messages. */
	public static final String MARK = "@";

	/**
	 * The verb of an answer to a request that failed; its {@code why} has the failure.
	 */
	public static final String FAILED = "failed";

	/** A process overrides {@code settle} if it has to wait until its system is ready. */
	private static final Map<String, Command> DEFAULTS = Map.of("settle", (request) -> Message.of("done"), "allocated",
			(request) -> Message.of("done").with("bytes", allocatedBytes()));

	private static final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);

	private CommandLoop() {
	}

	/**
	 * Reports that the process is ready, and answers requests one after the other. Ends
	 * the process when there are no more.
	 * @param commands the commands by their verbs
	 */
	public static void run(Map<String, Command> commands) {
		answer(Message.of("ready"));
		try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
			for (String line = in.readLine(); line != null; line = in.readLine()) {
				answer(carryOut(commands, Message.parse(line)));
			}
		}
		catch (IOException ex) {
			System.err.println("Standard input failed: " + ex);
		}
		Runtime.getRuntime().halt(0);
	}

	private static Message carryOut(Map<String, Command> commands, Message request) {
		Command command = commands.getOrDefault(request.verb(), DEFAULTS.get(request.verb()));
		if (command == null) {
			return Message.of(FAILED).with("why", "unknown request " + request.verb());
		}
		try {
			return command.carryOut(request);
		}
		catch (Exception ex) {
			ex.printStackTrace();
			return Message.of(FAILED).with("why", ex);
		}
	}

	private static long allocatedBytes() {
		return ManagementFactory.getPlatformMXBean(ThreadMXBean.class).getTotalThreadAllocatedBytes();
	}

	private static void answer(Message message) {
		out.println(MARK + message.toLine());
	}

	/** Executes a request. */
	@FunctionalInterface
	public interface Command {

		/**
		 * Executes the request. May block.
		 * @param request the request with its values
		 * @return the answer
		 * @throws Exception if it fails; the answer contains the exception as text
		 */
		Message carryOut(Message request) throws Exception;

	}

}
