package io.submarine.cluster.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A shell that controls a server in a temporary directory. The shell cleans up when its
 * standard input is closed, so the server is stopped and its data is deleted even if the
 * JVM is killed. Thread-safe.
 */
final class ServerShell {

	private static final String EXIT_CODE = "exit code ";

	private final Process process;

	/**
	 * Starts a shell.
	 * @param prefix the command that runs the shell as another user, or an empty list
	 * @param stop the commands that stop the server, which must not contain single quotes
	 */
	ServerShell(List<String> prefix, Path directory, String stop) throws IOException {
		List<String> command = new ArrayList<>(prefix);
		command.add("sh");
		this.process = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
		run("""
				directory=$PWD
				trap '{ %s; } > /dev/null 2>&1; cd /; rm -rf "$directory"' EXIT
				trap exit HUP INT PIPE TERM
				""".formatted(stop));
	}

	/** Runs commands, and fails with their output if the last command fails. */
	synchronized void run(String commands) {
		try {
			this.process.outputWriter()
				.append("{\n" + commands + "\n} < /dev/null; printf '\\n" + EXIT_CODE + "%s\\n' $?\n")
				.flush();
			StringBuilder output = new StringBuilder();
			String line = this.process.inputReader().readLine();
			while (line != null && !line.startsWith(EXIT_CODE)) {
				output.append(line).append('\n');
				line = this.process.inputReader().readLine();
			}
			if (!(EXIT_CODE + 0).equals(line)) {
				throw new IOException("A command of the database server failed. Its output was:\n" + output);
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	void close() {
		try {
			this.process.getOutputStream().close();
			// onExit() waits for a process ID, which may have been reused since the exit.
			if (this.process.isAlive()) {
				this.process.onExit().join();
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
