-- Creates the tables of Submarine Cluster on MySQL and MariaDB, or upgrades those of an earlier release.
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
	task BIGINT,
	task_group BIGINT,
	PRIMARY KEY (id),
	KEY (seq),
	KEY (name, kind, seq),
	KEY submarine_outbox_task (task, seq),
	KEY submarine_outbox_group (task_group, seq)
) ENGINE = InnoDB DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

-- MySQL has no ADD COLUMN IF NOT EXISTS.
SET @submarine_outbox_upgrade = IF(EXISTS (SELECT 1 FROM information_schema.columns
		WHERE table_schema = DATABASE() AND table_name = 'submarine_outbox' AND column_name = 'task'),
	'DO 0',
	'ALTER TABLE submarine_outbox ADD task BIGINT, ADD task_group BIGINT,
		ADD KEY submarine_outbox_task (task, seq), ADD KEY submarine_outbox_group (task_group, seq)');
PREPARE submarine_outbox_upgrade FROM @submarine_outbox_upgrade;
EXECUTE submarine_outbox_upgrade;
DEALLOCATE PREPARE submarine_outbox_upgrade;
