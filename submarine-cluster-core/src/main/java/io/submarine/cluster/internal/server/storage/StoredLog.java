package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;

/**
 * The end of a stopped server's Raft log, and the newest configuration in that log.
 *
 * @param voters the voters, which are the new voters during a membership change
 * @param oldVoters the old voters during a membership change, and otherwise an empty list
 */
public record StoredLog(IdentityFile identity, LogId end, List<PeerId> voters, List<PeerId> oldVoters) {

	/**
	 * Reads the log and the description of the newest snapshot. The end has index 0 if
	 * the server has no data.
	 */
	public static StoredLog read(DataDirectory directory) {
		IdentityFile identity = IdentityFile.read(directory.root());
		Path folder = SnapshotFiles.newest(directory.snapshotDirectory());
		SnapshotMeta snapshot = (folder != null) ? SnapshotManifest.read(folder, identity.dataSet()).description()
				: SnapshotMeta.getDefaultInstance();
		RaftLog log = directory.log();
		LogId end;
		try {
			end = log.endAfter(SnapshotFiles.lastIncluded(snapshot));
		}
		catch (IOException ex) {
			throw ServerStartException.directoryUnusable(directory.root(), "reading the Raft log failed with " + ex,
					ex);
		}
		List<LogEntry> configurations = log.configurations();
		LogEntry newest = configurations.isEmpty() ? null : configurations.get(configurations.size() - 1);
		if (newest != null && newest.getId().getIndex() > snapshot.getLastIncludedIndex()
				&& newest.getId().getIndex() <= end.getIndex()) {
			return new StoredLog(identity, end, newest.getPeers(),
					Objects.requireNonNullElse(newest.getOldPeers(), List.of()));
		}
		return new StoredLog(identity, end, snapshot.getPeersList().stream().map(PeerId::parsePeer).toList(),
				snapshot.getOldPeersList().stream().map(PeerId::parsePeer).toList());
	}

}
