package io.submarine.sample.access;

/**
 * The roles that a user can have. Each role includes the permissions of the roles
 * declared before it.
 */
enum Role {

	/**
	 * Can read stored data, the list of members and the cluster status.
	 */
	READER,

	/**
	 * Can also change stored data, run notes and publish events.
	 */
	WRITER,

	/**
	 * Can also download backups and invoke the write operations of Actuator endpoints.
	 */
	OPERATOR

}
