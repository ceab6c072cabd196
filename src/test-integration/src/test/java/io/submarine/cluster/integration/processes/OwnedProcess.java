package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A process that a test has started and can send signals to. The process and its
 * descendants are killed when this JVM exits, at the latest.
 */
public final class OwnedProcess {

	private static final Set<OwnedProcess> living = ConcurrentHashMap.newKeySet();

	static {
		Runtime.getRuntime().addShutdownHook(new Thread(() -> living.forEach(OwnedProcess::killAll)));
	}

	private final Process process;

	/** The descendants that were running when the process was killed. */
	private final Set<ProcessHandle> orphans = ConcurrentHashMap.newKeySet();

	private OwnedProcess(Process process) {
		this.process = process;
	}

	/**
	 * Starts a process.
	 * @param command program and arguments
	 * @param folder its working directory
	 * @param log all that it prints is added to this file
	 * @return the process
	 */
	public static OwnedProcess start(List<String> command, Path folder, Path log) {
		try {
			OwnedProcess started = new OwnedProcess(new ProcessBuilder(command).directory(folder.toFile())
				.redirectErrorStream(true)
				.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
				.start());
			living.add(started);
			return started;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Kills the process and waits for it to exit. */
	public void kill() {
		// descendants() and onExit() use the process ID, which is reused after the exit.
		if (this.process.isAlive()) {
			this.process.descendants().forEach(this.orphans::add);
			this.process.destroyForcibly().onExit().join();
		}
		if (this.orphans.isEmpty()) {
			living.remove(this);
		}
	}

	/** Kills the process and all its descendants, and waits for them to exit. */
	public void killAll() {
		kill();
		this.orphans.forEach(ProcessHandle::destroyForcibly);
		this.orphans.stream().filter(ProcessHandle::isAlive).forEach((orphan) -> orphan.onExit().join());
		living.remove(this);
	}

	/**
	 * Processes that it started itself.
	 * @param argument what must be on their command lines
	 * @return those that run; of a killed one, those that still do
	 */
	public List<ProcessHandle> children(String argument) {
		return Stream.concat(this.process.isAlive() ? this.process.children() : Stream.empty(), this.orphans.stream())
			.filter(ProcessHandle::isAlive)
			.filter((child) -> child.info().commandLine().filter((line) -> line.contains(argument)).isPresent())
			.toList();
	}

	/**
	 * Asks it to end, and waits for that.
	 * @param limit how long it may take
	 * @return whether it ended in time
	 */
	public boolean terminate(Duration limit) {
		// Process.destroy() would also close standard input, which makes a server halt
		// immediately.
		signal("TERM");
		try {
			boolean ended = this.process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
			if (ended) {
				living.remove(this);
			}
			return ended;
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Waits for its end, and ends it if that does not come.
	 * @param limit how long it may take
	 * @return its exit code; none if it was ended here
	 */
	public OptionalInt awaitEnd(Duration limit) {
		try {
			boolean ended = this.process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
			kill();
			return ended ? OptionalInt.of(this.process.exitValue()) : OptionalInt.empty();
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** Sends SIGTERM without waiting for the process to exit. */
	public void beginToTerminate() {
		signal("TERM");
	}

	/** Pauses the process with SIGSTOP. */
	public void pause() {
		signal("STOP");
	}

	/** Resumes the process after {@link #pause()}. */
	public void resume() {
		signal("CONT");
	}

	/**
	 * Sends it a line on its standard input.
	 * @param line the line, without its end
	 */
	public void send(String line) {
		try {
			this.process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
			this.process.getOutputStream().flush();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Whether it runs or is paused.
	 * @return false once it ended
	 */
	public boolean isAlive() {
		return this.process.isAlive();
	}

	/**
	 * Makes the kernel reject writes beyond this size of any file.
	 * @param bytes the size
	 */
	public void limitFiles(long bytes) {
		run("prlimit", "--fsize=%s:unlimited".formatted(bytes), "--pid", Long.toString(this.process.pid()));
	}

	/** Removes the limit on the size of files. */
	public void unlimitFiles() {
		run("prlimit", "--fsize=unlimited:unlimited", "--pid", Long.toString(this.process.pid()));
	}

	/**
	 * Sends a signal to a process that may exit at any time.
	 * @param signal the name of the signal, such as {@code STOP}
	 */
	public void signalIfAlive(String signal) {
		try {
			if (isAlive()) {
				signal(signal);
			}
		}
		catch (IllegalStateException ex) {
			if (this.process.toHandle().isAlive()) {
				throw ex;
			}
		}
	}

	public long pid() {
		return this.process.pid();
	}

	private void signal(String signal) {
		if (!this.process.isAlive()) {
			throw new IllegalStateException("Cannot send SIG" + signal + " to a process that has exited.");
		}
		run("kill", "-" + signal, Long.toString(this.process.pid()));
	}

	private static void run(String... command) {
		try {
			int exit = new ProcessBuilder(command).inheritIO().start().waitFor();
			if (exit != 0) {
				throw new IllegalStateException("%s ended with %s".formatted(String.join(" ", command), exit));
			}
		}
		catch (IOException | InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
