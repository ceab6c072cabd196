package io.submarine.cluster.workbench;

/**
 * Callback interface that the application implements to launch interpreter processes for
 * an {@link InterpreterStarter}.
 */
@FunctionalInterface
public interface ProcessLauncher {

	/**
	 * Launches a process on the {@linkplain InterpreterStart#server() selected server}
	 * and passes it the {@linkplain InterpreterStart#arguments() arguments} of the start
	 * attempt. This method does not need to wait until the process is ready.
	 * @param start the start attempt
	 * @throws Exception if the process cannot be launched on that server, in which case
	 * the next server is tried
	 */
	void launch(InterpreterStart start) throws Exception;

}
