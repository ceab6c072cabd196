package io.submarine.cluster.internal.server.storage;

import java.nio.file.Path;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import org.jspecify.annotations.Nullable;

/** Replaces JRaft's storage of the log, and that of term and vote. */
public final class RaftStorageFactory extends DefaultJRaftServiceFactory {

	private final LongSupplier clock;

	private final LongConsumer written;

	private final LogEnd end;

	private volatile @Nullable RecentLog log;

	public RaftStorageFactory(LongSupplier clock, LongConsumer written, LogEnd end) {
		this.clock = clock;
		this.written = written;
		this.end = end;
	}

	@Override
	public LogStorage createLogStorage(String uri, RaftOptions options) {
		RecentLog storage = new RecentLog(uri, options, this.clock, this.written, this.end);
		this.log = storage;
		return storage;
	}

	@Override
	public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
		return new RaftMetaFile.Storage(Path.of(uri));
	}

	/**
	 * The newest configuration in the log or the snapshot; none at the moment in which a
	 * snapshot takes it over from the log. Called under the lock of the running node.
	 */
	public @Nullable ConfigurationEntry lastConfiguration() {
		return Objects.requireNonNull(this.log).configurations().getLastConfiguration();
	}

	/** The last entry on disk. Called under the lock of the running node. */
	public LogId lastLogId() {
		return Objects.requireNonNull(this.log).lastId();
	}

	/**
	 * Closes the log of a node that did not start. JRaft would leave it open and locked.
	 */
	public void closeAfterFailedStart() {
		LogStorage storage = this.log;
		if (storage != null) {
			storage.shutdown();
		}
	}

}
