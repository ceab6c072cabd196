package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.integration.faults.RegisterLoad.Operation;
import io.submarine.cluster.integration.faults.RegisterLoad.Success;
import io.submarine.cluster.integration.faults.RegisterMain.State;
import io.submarine.cluster.integration.history.HistoryRecorder;
import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.OwnedProcess;

/** One process of {@link RegisterMain}, and what it has reported so far. */
final class RegisterProcess {

	private final String name;

	private final Journal journal;

	private final LockingProcess locking;

	private final List<Success> successes = new ArrayList<>();

	private State state = State.UNKNOWN;

	private int pendingCommands;

	private long revision;

	private boolean killed;

	/**
	 * Starts the process.
	 * @param prefix what its command line begins with
	 */
	RegisterProcess(String name, Path folder, List<String> prefix, List<String> properties) throws IOException {
		this.name = name;
		Path file = folder.resolve(name + "-journal.log");
		this.journal = new Journal(file);
		List<String> command = new ArrayList<>(prefix);
		command.addAll(Jvm.quickCommand(RegisterMain.class, file.toString()));
		properties.forEach((property) -> command.add("--" + property));
		Path log = folder.resolve(name + ".log");
		this.locking = new LockingProcess(OwnedProcess.start(command, folder, log), log);
	}

	/** Takes in the new reports, and fails if the process has exited by itself. */
	void update(HistoryRecorder history) throws IOException {
		if (!this.killed) {
			this.locking.assertAlive();
			read(history);
		}
	}

	/** Kills the process if it is running, and takes in its last reports. */
	void kill(HistoryRecorder history) throws IOException {
		if (!this.killed) {
			this.locking.assertAlive();
			this.killed = true;
			process().kill();
			read(history);
			this.journal.close();
			this.state = State.UNKNOWN;
		}
	}

	private void read(HistoryRecorder history) throws IOException {
		this.journal.readNews((entry, text) -> {
			switch (entry) {
				case CALL -> history.replay(text);
				case SUCCESS -> this.successes.add(Success.parse(text));
				case STATE -> this.state = State.parse(text);
				case DONE -> {
					this.pendingCommands--;
					this.revision = Long.parseLong(text);
				}
			}
		});
	}

	/** Sends a command, which waits in the pipe while the application is starting. */
	void send(String command) {
		this.pendingCommands++;
		process().send(command);
	}

	boolean hasPendingCommands() {
		return this.pendingCommands > 0;
	}

	/** Returns the revision that the instance knew after its last command. */
	long revision() {
		return this.revision;
	}

	/** Counts the successful calls that have started after the given time. */
	long count(Operation operation, long nanos) {
		return this.successes.stream().filter((each) -> each.operation() == operation && each.begin() > nanos).count();
	}

	/** Returns the successful calls, and forgets them. */
	List<Success> takeSuccesses() {
		List<Success> taken = List.copyOf(this.successes);
		this.successes.clear();
		return taken;
	}

	State state() {
		return this.state;
	}

	boolean isKilled() {
		return this.killed;
	}

	OwnedProcess process() {
		return this.locking.process();
	}

	LockingProcess locking() {
		return this.locking;
	}

	@Override
	public String toString() {
		return this.name + ": " + (this.killed ? "killed" : this.state);
	}

}
