package io.submarine.cluster.internal.server.lifecycle;

import java.util.List;

import io.submarine.cluster.internal.database.DatabaseHost;

/**
 * The locked files of a server that has stopped. The server cannot start until the files
 * are closed.
 */
public interface ServerFiles extends DatabaseHost.StoppedServer, AutoCloseable {

	/**
	 * Gives the server a new ID and empty files, so that it can join the given data set.
	 * @param dataSet the data set to join, or 0 if it is not known yet
	 * @param discardData whether existing data is archived. Otherwise, nothing changes if
	 * the server has data
	 */
	void switchDataSet(long dataSet, boolean discardData);

	/**
	 * Replaces the files, and deletes the older archives that the new archive displaces.
	 * @param onlyCopy whether the database does not know the data in the files
	 * @param replacement replaces the files
	 */
	void archive(boolean onlyCopy, Runnable replacement);

	/**
	 * Makes the server the only voter of a new data set that starts with its own data.
	 * @param replaces the data sets that the new data set replaces
	 */
	void recover(List<Long> replaces);

	@Override
	void close();

}
