package io.submarine.cluster.workbench;

/** Starts interpreter processes. Implemented by the application. */
@FunctionalInterface
public interface ProcessLauncher {

	/**
	 * Starts a process on the {@link InterpreterStart#server() server} of an attempt with
	 * its {@link InterpreterStart#arguments() arguments}. Need not wait until the process
	 * is ready.
	 * @param start the attempt
	 * @throws Exception if the process cannot be started there; then another server is
	 * tried
	 */
	void launch(InterpreterStart start) throws Exception;

}
