package io.submarine.cluster.internal.server.sql;

import java.nio.file.Path;
import java.time.Duration;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.server.InitialState;
import io.submarine.cluster.internal.server.write.GroupCommit;

/**
 * The settings of an instance in database mode.
 *
 * @param cluster the name of the cluster
 * @param displayName the name that identifies the cluster in messages
 * @param self the preferred ID of this instance. Port 0 stands for any unique number
 * @param clientName the name of this instance if it is a client, or {@code null} if it is
 * a server
 * @param limits the configured limits, with 0 for a size that follows the heap
 * @param heapBytes the maximum heap size
 * @param writes the limits for queued writes
 * @param topicBufferBytes the capacity of the buffer for received topic messages
 * @param localReadsDuringOutage whether local reads are served while the database is down
 * @param startupTimeout how long the startup waits for the database
 * @param restoreFrom the backup from which a new cluster is created
 * @param directories reads that backup if it is a data directory
 * @param formatLevel the highest format level that this instance can apply
 */
public record LogSettings(String cluster, String displayName, ServerAddress self, @Nullable String clientName,
		Limits limits, long heapBytes, GroupCommit.Limits writes, long topicBufferBytes, boolean localReadsDuringOutage,
		Duration startupTimeout, @Nullable Path restoreFrom, InitialState.DirectoryReader directories,
		int formatLevel) {

	boolean isClient() {
		return this.clientName != null;
	}

}
