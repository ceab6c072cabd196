package io.submarine.sample.interpreter.runner;

import java.io.IOException;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * Runs Python code in a child process.
 */
public final class PythonRunner implements CodeRunner {

	private final String command;

	private volatile @Nullable PythonProcess process;

	/**
	 * Creates a runner. The child process is not started until the first run.
	 * @param command the Python executable, such as {@code python3}, which is looked up
	 * on the {@code PATH}
	 */
	public PythonRunner(String command) {
		this.command = command;
	}

	@Override
	public boolean run(String code, Consumer<String> output) {
		PythonProcess running;
		try {
			running = open();
		}
		catch (IOException ex) {
			output.accept("Python cannot be started on this machine. Cause: %s\n".formatted(ex.getMessage()));
			return false;
		}
		try {
			return running.run(code, output);
		}
		catch (IOException ex) {
			close();
			output.accept("The Python process has exited, so all variables and definitions are lost.\n");
			return false;
		}
	}

	@Override
	public void interrupt() {
		PythonProcess running = this.process;
		if (running != null) {
			running.interrupt();
		}
	}

	@Override
	public synchronized void close() {
		PythonProcess ending = this.process;
		this.process = null;
		if (ending != null) {
			ending.close();
		}
	}

	private synchronized PythonProcess open() throws IOException {
		PythonProcess present = this.process;
		if (present == null) {
			present = PythonProcess.start(this.command);
			this.process = present;
		}
		return present;
	}

}
