package io.submarine.cluster.internal.client;

/** The faults that a test can inject into a request or its response. */
enum Fault {

	/** The request is handled normally. */
	NONE,

	/** The connection breaks before the request arrives. */
	REQUEST_LOST,

	/** The connection breaks after the request was executed. */
	ANSWER_LOST,

	/** The connection breaks, and the request is executed some time later. */
	REQUEST_LATE,

	/** The response is held back until the test releases it. */
	ANSWER_HELD,

	/** The server neither executes the request nor responds. */
	SILENT,

	/** The server executes the request, but never responds. */
	SILENT_DONE,

	/** The server executes the request, but reports an unknown outcome. */
	UNKNOWN_DONE,

	/** The server does not execute the request, and reports an unknown outcome. */
	UNKNOWN_NOT_DONE,

	/** The server's queue is full. */
	QUEUE_FULL,

	/** The server has no quorum. */
	NO_QUORUM,

	/** The server is stopping. */
	UNAVAILABLE

}
