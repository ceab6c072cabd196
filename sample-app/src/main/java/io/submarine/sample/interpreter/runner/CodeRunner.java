package io.submarine.sample.interpreter.runner;

import java.util.function.Consumer;

/**
 * Runs code of one language in a child process, which keeps variables and definitions
 * from one run to the next. The first run starts the process. The process always exits
 * when this JVM exits, even after a crash.
 * <p>
 * Only one call to {@link #run} may be in progress at a time. The other methods can be
 * called from any thread.
 */
public interface CodeRunner extends AutoCloseable {

	/**
	 * Runs the given code and blocks until it has finished.
	 * @param code the code to run
	 * @param output receives everything that the code prints, followed by either the
	 * error or the value of the last expression. It may be called from any thread
	 * @return {@code true} if the code finished without an error
	 */
	boolean run(String code, Consumer<String> output);

	/**
	 * Interrupts the running code without discarding variables and definitions. Does
	 * nothing if no code is running. An interrupt can be missed if the code is just
	 * starting, so callers should repeat the call until the run has ended.
	 */
	void interrupt();

	/**
	 * Terminates the child process immediately, including any running code. All variables
	 * and definitions are lost. The next run starts a new process.
	 */
	@Override
	void close();

}
