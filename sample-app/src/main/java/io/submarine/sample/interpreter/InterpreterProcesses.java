package io.submarine.sample.interpreter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.workbench.InterpreterStart;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.SmartLifecycle;
import org.springframework.stereotype.Component;

/**
 * Manages the interpreter processes that this server has launched. A graceful shutdown of
 * this server stops them. If this server crashes, they keep running and their runs
 * continue.
 */
@Component
class InterpreterProcesses implements SmartLifecycle {

	private static final Logger log = LoggerFactory.getLogger(InterpreterProcesses.class);

	private static final long STOP_SECONDS = 8;

	private final InterpreterCommand command;

	private final InterpreterSettings settings;

	/**
	 * The running processes, keyed by the ID of the start attempt that launched them.
	 */
	private final Map<String, Process> processes = new ConcurrentHashMap<>();

	private boolean running;

	InterpreterProcesses(InterpreterCommand command, InterpreterSettings settings) {
		this.command = command;
		this.settings = settings;
	}

	/**
	 * Launches the interpreter process for a start attempt, unless the process for that
	 * attempt is already running.
	 * @return the operating system's process ID
	 */
	synchronized long start(Cluster cluster, InterpreterStart start) throws IOException {
		if (!this.running) {
			throw new IOException("The server is shutting down");
		}
		Process present = this.processes.get(start.id());
		if (present != null) {
			return present.pid();
		}
		Path logFile = logFile(start.groupId());
		Process started = this.command.of(cluster, start)
			.redirectErrorStream(true)
			.redirectOutput(logFile.toFile())
			.start();
		started.getOutputStream().close();
		this.processes.put(start.id(), started);
		log.info("Started interpreter '{}' with process ID {}. Its output is written to {}", start.groupId(),
				started.pid(), logFile);
		var _ = started.onExit().thenAccept((ended) -> {
			this.processes.remove(start.id());
			log.info("Interpreter '{}' (process ID {}) exited with code {}", start.groupId(), ended.pid(),
					ended.exitValue());
		});
		return started.pid();
	}

	/**
	 * Returns the log file for an interpreter group. If the group's previous process left
	 * a log file, that file is first renamed to {@code .log.old}.
	 */
	private Path logFile(String groupId) throws IOException {
		String name = groupId.replaceAll("[^A-Za-z0-9_-]", "_");
		Files.createDirectories(this.settings.logs());
		Path file = this.settings.logs().resolve(name + ".log").toAbsolutePath();
		if (Files.exists(file)) {
			Files.move(file, file.resolveSibling(name + ".log.old"), StandardCopyOption.REPLACE_EXISTING);
		}
		return file;
	}

	@Override
	public synchronized void start() {
		this.running = true;
	}

	@Override
	public synchronized void stop() {
		this.running = false;
		this.processes.values().forEach(Process::destroy);
		long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS);
		for (Process process : this.processes.values()) {
			try {
				if (!process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
					process.destroyForcibly();
				}
			}
			catch (InterruptedException ex) {
				process.destroyForcibly();
				Thread.currentThread().interrupt();
			}
		}
	}

	@Override
	public synchronized boolean isRunning() {
		return this.running;
	}

}
