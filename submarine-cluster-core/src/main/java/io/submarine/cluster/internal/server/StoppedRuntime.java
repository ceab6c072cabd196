package io.submarine.cluster.internal.server;

import java.util.List;

import io.submarine.cluster.internal.database.LocalLog;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.server.lifecycle.ServerFiles;
import io.submarine.cluster.internal.server.storage.Archives;
import io.submarine.cluster.internal.server.storage.Archives.Content;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.storage.StoredLog;
import io.submarine.cluster.internal.server.voters.Voters;
import io.submarine.cluster.internal.state.ClusterState;

/**
 * Gives the lifecycle access to the files of a {@link ServerRuntime} that has stopped.
 *
 * @param wasLeader whether the server was the leader when it started to reject calls
 */
record StoppedRuntime(ServerRuntime server, DataDirectory directory, boolean wasLeader) implements ServerFiles {

	@Override
	public LocalLog log() {
		StoredLog log = StoredLog.read(this.directory);
		if (log.end().getIndex() == 0) {
			return LocalLog.EMPTY;
		}
		return new Voters(log.voters(), log.oldVoters()).describe(log.identity().peer(),
				new LogPosition(log.identity().dataSet(), log.end().getTerm(), log.end().getIndex()),
				this.server.status.leaderlessMillis());
	}

	@Override
	public ClusterState state() {
		// The only voter has applied all writes that it has acknowledged, so its final
		// backup does not have to wait for a replay of the log.
		return (this.wasLeader && !this.server.failure.hasHappened() && log().onlyVoter()) ? this.server.replica.state()
				: this.directory.replay();
	}

	@Override
	public ClusterState initialState() {
		return this.server.firstState();
	}

	@Override
	public void install(ClusterState state, boolean keepArchive) {
		archive(keepArchive, () -> this.directory.takeOver(state));
	}

	@Override
	public void switchDataSet(long dataSet, boolean discardData) {
		this.directory.switchDataSet(dataSet, discardData);
	}

	@Override
	public void archive(boolean onlyCopy, Runnable replacement) {
		Content content = onlyCopy ? Content.ONLY_COPY : Content.APPLICATION_DATA;
		Archives.add(this.directory.root(), mayHaveApplicationData() ? content : Content.NO_APPLICATION_DATA,
				replacement);
	}

	private boolean mayHaveApplicationData() {
		try {
			// The state in memory is empty or behind if the Raft node has not caught up.
			return Archives.hasApplicationData(this.server.replica.state())
					|| Archives.hasApplicationData(this.directory.replay());
		}
		catch (ServerStartException ex) {
			// Another release may be able to read the files.
			return true;
		}
	}

	@Override
	public void recover(List<Long> replaces) {
		this.directory.recover(replaces, this.server::firstState);
	}

	@Override
	public void close() {
		this.directory.close();
	}

}
