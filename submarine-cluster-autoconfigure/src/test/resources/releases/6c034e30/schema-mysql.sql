-- The tables for the database mode of Submarine Cluster on MySQL and MariaDB.
-- With Flyway, copy this file into a migration. With Liquibase, include changelog.yaml from this directory.

CREATE TABLE IF NOT EXISTS submarine_head (
	name VARCHAR(255) NOT NULL,
	PRIMARY KEY (name)
) ENGINE = InnoDB DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

CREATE TABLE IF NOT EXISTS submarine_log (
	name VARCHAR(255) NOT NULL,
	idx BIGINT NOT NULL,
	tag BIGINT NOT NULL,
	writer BIGINT NOT NULL,
	time_ms BIGINT NOT NULL,
	content LONGBLOB NOT NULL,
	PRIMARY KEY (name, idx)
) ENGINE = InnoDB DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

CREATE TABLE IF NOT EXISTS submarine_snapshot (
	name VARCHAR(255) NOT NULL,
	idx BIGINT NOT NULL,
	tag BIGINT NOT NULL,
	chunk INTEGER NOT NULL,
	content LONGBLOB NOT NULL,
	PRIMARY KEY (name, idx, tag, chunk)
) ENGINE = InnoDB DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

-- With a server list, the cluster uses only this table.
CREATE TABLE IF NOT EXISTS submarine_outbox (
	id BIGINT NOT NULL,
	name VARCHAR(255) NOT NULL,
	kind VARCHAR(32) NOT NULL,
	seq BIGINT NOT NULL AUTO_INCREMENT,
	content LONGBLOB NOT NULL,
	PRIMARY KEY (id),
	KEY (seq),
	KEY (name, kind, seq)
) ENGINE = InnoDB DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
