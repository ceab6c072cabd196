package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

import com.alipay.sofa.jraft.JRaftServiceFactory;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;

/** The Raft log of a node that runs without a server. */
public final class RaftLogFiles implements AutoCloseable {

	private final Path folder;

	private final RaftLog log;

	public RaftLogFiles(Path folder) {
		try {
			this.folder = Files.createDirectories(folder);
			this.log = RaftLog.open(new DiskLogDirectory(folder), LogModel.SERVER_ID, true, RaftLog.FILE_BYTES);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	public JRaftServiceFactory services() {
		LogStorage storage = new JRaftLogStorage(this.log, this.folder, () -> 0, (begin) -> {
		});
		return new DefaultJRaftServiceFactory() {

			@Override
			public LogStorage createLogStorage(String uri, RaftOptions options) {
				return storage;
			}

		};
	}

	@Override
	public void close() {
		this.log.close();
	}

}
