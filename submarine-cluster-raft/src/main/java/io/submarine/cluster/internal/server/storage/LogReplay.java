package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Path;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the cluster state from the snapshot and the Raft log of a stopped server. All
 * log entries are applied, even those not known to be committed, because a leader that
 * has since been lost may have acknowledged any of them.
 */
final class LogReplay {

	private LogReplay() {
	}

	/**
	 * Returns the state after the last log entry.
	 */
	static ClusterState read(IdentityFile identity, DataDirectory directory, SnapshotFiles snapshots)
			throws IOException {
		Path snapshot = SnapshotFiles.newest(directory.snapshotDirectory());
		RaftLog log = directory.log();
		LogId included = (snapshot != null)
				? SnapshotFiles.lastIncluded(SnapshotManifest.read(snapshot, identity.dataSet()).description())
				: new LogId();
		long last = log.endAfter(included).getIndex();
		ClusterState state = (snapshot != null) ? snapshots.read(snapshot, identity.dataSet())
				: ClusterState.empty(identity.cluster(), DefaultLimits.limits());
		for (long index = included.getIndex() + 1; index <= last; index++) {
			state = apply(state, index, log.get(index));
		}
		return state;
	}

	private static ClusterState apply(ClusterState state, long index, @Nullable LogEntry entry) throws IOException {
		if (entry == null) {
			throw new IOException("entry %s of the Raft log cannot be read".formatted(index));
		}
		if (entry.getType() != EntryType.ENTRY_TYPE_DATA) {
			return state;
		}
		ClusterState next = ClusterStateMachine.apply(state, CommandBatch.parseFrom(entry.getData())).state();
		if (next.formatLevel() > FormatLevel.NEWEST) {
			throw new IOException(
					"the data uses format level %s, which requires a newer release than this server is running"
						.formatted(next.formatLevel()));
		}
		return next;
	}

}
