package io.submarine.sample.access;

/** The permissions of a user. Each role includes the permissions of those before it. */
enum Role {

	/** Read stored data, the members and the status of the cluster. */
	READER,

	/** Change stored data, run notes, publish events. */
	WRITER,

	/** Operate the cluster: backups, and the write operations of the Actuator. */
	OPERATOR

}
