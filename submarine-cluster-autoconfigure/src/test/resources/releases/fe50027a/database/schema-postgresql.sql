-- The tables for the database mode of Submarine Cluster on PostgreSQL.
-- With Flyway, copy this file into a migration. With Liquibase, include changelog.yaml from this directory.

CREATE TABLE IF NOT EXISTS submarine_cluster (
	name VARCHAR(255) NOT NULL,
	data_set BIGINT NOT NULL,
	version BIGINT NOT NULL,
	lease_ms BIGINT NOT NULL,
	lock_ms BIGINT NOT NULL,
	idle_ms BIGINT NOT NULL,
	released_at VARCHAR(57),
	revision BIGINT NOT NULL,
	secret VARCHAR(255) NOT NULL,
	PRIMARY KEY (name)
);

CREATE TABLE IF NOT EXISTS submarine_instance (
	name VARCHAR(255) NOT NULL,
	process_id BIGINT NOT NULL,
	address VARCHAR(300) NOT NULL,
	host_name VARCHAR(255) NOT NULL,
	heartbeat BIGINT NOT NULL,
	log_position VARCHAR(57) NOT NULL,
	server_id INTEGER,
	expired_renewal BIGINT,
	moved_to VARCHAR(300),
	PRIMARY KEY (name, process_id)
);

CREATE TABLE IF NOT EXISTS submarine_backup (
	name VARCHAR(255) NOT NULL,
	log_position VARCHAR(57) NOT NULL,
	chunk INTEGER NOT NULL,
	last_chunk BOOLEAN NOT NULL,
	content BYTEA NOT NULL,
	PRIMARY KEY (name, log_position, chunk)
);
