package io.submarine.cluster.internal.client;

/**
 * The kinds of callbacks that have reserved threads. Any number of the application's
 * futures and watches can block, so nothing else may wait for their threads.
 */
public enum CallbackPool {

	/** The {@code onLost} callbacks of locks and leases. */
	LOSS,

	/** The steps of the application's elections, including their listeners. */
	ELECTION,

	/** The steps and timeouts of HTTP sessions and rate limits. */
	WEB,

	/** The steps of HTTP sessions that call the application's serializer or resolver. */
	SESSION,

	/**
	 * Status events, member events, the member registration and the lifecycle of event
	 * listeners. A component whose tasks can block must run them serially, so that it
	 * cannot exhaust the pool.
	 */
	SERVICE

}
