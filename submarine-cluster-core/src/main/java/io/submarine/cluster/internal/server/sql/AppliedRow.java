package io.submarine.cluster.internal.server.sql;

import io.submarine.cluster.internal.protocol.RowContent;
import io.submarine.cluster.internal.sqllog.LogRow;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;

/**
 * A row of the log, together with its effect.
 *
 * @param row the row as the database has returned it
 * @param content the parsed content
 * @param before the state before the row
 * @param applied the state after the row, and the replies to its commands
 */
record AppliedRow(LogRow row, RowContent content, ClusterState before, Applied applied) {

	long index() {
		return this.row.id().index();
	}

	ClusterState state() {
		return this.applied.state();
	}

}
