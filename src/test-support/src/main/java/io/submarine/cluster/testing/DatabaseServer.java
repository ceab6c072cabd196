package io.submarine.cluster.testing;

/**
 * A temporary database server into which a test can inject faults. None of these faults
 * loses a committed transaction.
 */
public interface DatabaseServer extends AutoCloseable {

	/**
	 * Creates an empty database.
	 * @return the JDBC URL of the database, including the user name and the password
	 */
	String createDatabase();

	/**
	 * Returns the loopback port on which the server listens.
	 * @return the port, which a restart does not change
	 */
	int port();

	/** Stops the server without a graceful shutdown, and keeps its data. */
	void crash();

	/** Starts the server after a crash, and waits until it accepts connections. */
	void restart();

	/** Pauses all processes of the server with SIGSTOP. */
	void pause();

	/** Resumes a paused server. */
	void resume();

	/** Stops the server and deletes its data. */
	@Override
	void close();

}
