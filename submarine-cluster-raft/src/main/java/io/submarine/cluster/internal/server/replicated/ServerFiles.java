package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Files;
import java.nio.file.Path;

import com.alipay.sofa.jraft.entity.LogId;

import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.InitialState;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.EnvironmentFile;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.LockTrustFile;
import io.submarine.cluster.internal.server.storage.OldDirectory;
import io.submarine.cluster.internal.server.storage.SnapshotFiles;

/**
 * What a starting server has found in its data directory, and in the data to restore.
 *
 * @param report the fields of the server's report that stay the same until it stops
 */
record ServerFiles(SnapshotFiles snapshots, IdentityFile identity, LockTrustFile lockTrust, InitialState initialState,
		ServerReport report) {

	/** Fails if the directory belongs to another server, cluster or environment. */
	static ServerFiles check(ServerBase base, long startedMillis) {
		ServerSettings settings = base.settings();
		DataDirectory directory = base.directory();
		Path root = settings.dataDirectory();
		SnapshotFiles snapshots = new SnapshotFiles(settings.cluster(), settings.formatLevel());
		String environment = base.context().transport().environment();
		EnvironmentFile.check(root, environment);
		IdentityFile identity = directory.check(settings.cluster(), settings.self(), settings.peers(), base.address(),
				snapshots);
		EnvironmentFile.write(root, environment);
		LockTrustFile lockTrust = new LockTrustFile(root);
		Path old = settings.restoreFrom();
		InitialState initialState = new InitialState(old, settings.cluster(), settings.displayName(),
				settings.formatLevel(), OldDirectory::state);
		LogId restoredEnd = (old != null && Files.isDirectory(old) && !directory.hasData())
				? OldDirectory.end(old, settings.cluster()) : new LogId();
		ServerReport report = ServerReport.newBuilder()
			.setRestoreTerm(restoredEnd.getTerm())
			.setRestoreIndex(restoredEnd.getIndex())
			.setStartedMillis(startedMillis)
			.setLockTrustMillis(settings.recoveryDelay().toMillis())
			.setRecoveryDelayMillis(lockTrust.millisAtStart())
			.setIndexAtStart(directory.lastIndex())
			.setFormatLevel(settings.formatLevel())
			.setLimits(settings.wantedLimits())
			.build();
		return new ServerFiles(snapshots, identity, lockTrust, initialState, report);
	}

}
