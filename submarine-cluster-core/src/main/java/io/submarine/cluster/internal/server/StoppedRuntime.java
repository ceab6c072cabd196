package io.submarine.cluster.internal.server;

import java.util.List;

import io.submarine.cluster.internal.database.LocalLog;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.server.lifecycle.ServerFiles;
import io.submarine.cluster.internal.server.liveness.LogClock;
import io.submarine.cluster.internal.server.storage.AppliedState;
import io.submarine.cluster.internal.server.storage.Archives;
import io.submarine.cluster.internal.server.storage.Archives.Content;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.storage.StoredLog;
import io.submarine.cluster.internal.server.voters.Voters;
import io.submarine.cluster.internal.state.ClusterState;
import org.jspecify.annotations.Nullable;

/**
 * Gives the lifecycle access to the files of a server that has stopped. This class is not
 * thread-safe.
 */
final class StoppedRuntime implements ServerFiles {

	private final DataDirectory directory;

	private final InitialState initialState;

	private final LogClock clock;

	private final long abandonedChangeTerm;

	private @Nullable AppliedState applied;

	StoppedRuntime(DataDirectory directory, AppliedState applied, InitialState initialState, LogClock clock,
			long abandonedChangeTerm) {
		this.directory = directory;
		this.applied = applied;
		this.initialState = initialState;
		this.clock = clock;
		this.abandonedChangeTerm = abandonedChangeTerm;
	}

	@Override
	public LocalLog log() {
		StoredLog log = StoredLog.read(this.directory);
		if (log.end().getIndex() == 0) {
			return LocalLog.EMPTY;
		}
		return new Voters(log.voters(), log.oldVoters()).describe(log.identity().peer(),
				new LogPosition(log.identity().dataSet(), log.end().getTerm(), log.end().getIndex()),
				this.abandonedChangeTerm);
	}

	@Override
	public ClusterState state() {
		return this.directory.replay(this.applied);
	}

	@Override
	public long logMillis() {
		return this.clock.getAsLong();
	}

	@Override
	public ClusterState initialState() {
		return this.initialState.load();
	}

	@Override
	public void install(long dataSet, ClusterState state, boolean keepArchive) {
		archive(keepArchive, () -> this.directory.takeOver(dataSet, state));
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
			return Archives.hasApplicationData(state());
		}
		catch (ServerStartException ex) {
			// Another release may be able to read the files.
			return true;
		}
	}

	@Override
	public void recover(List<Long> replaces) {
		// The recovery loads the state from the files, and needs the heap space.
		this.applied = null;
		this.directory.recover(replaces, this.initialState::load);
	}

	@Override
	public void close() {
		this.applied = null;
		this.directory.close();
	}

}
