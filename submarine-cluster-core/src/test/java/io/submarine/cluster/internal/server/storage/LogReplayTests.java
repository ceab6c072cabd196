package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class LogReplayTests {

	private static final ClusterState EMPTY = ClusterState.empty("test", DefaultLimits.limits());

	/**
	 * The snapshot contains the key "a", and the log adds "b" and "c". The state in
	 * memory contains only "x", so the result shows where the replay has started.
	 */
	@ParameterizedTest(name = "{0}")
	@CsvSource(textBlock = """
			the state is older than the snapshot, -1, a b c
			the state matches the snapshot,        0, b c x
			the state lacks the last log entry,    1, c x
			the state includes the whole log,      2, x
			the state is ahead of the disk,        3, a b c
			""")
	void replayStartsFromTheStateInMemoryOnlyIfTheLogContinuesThatState(String situation, int appliedEntries,
			String keys, @TempDir Path root) throws IOException {
		RaftEnvironment.prepare();
		try (DataDirectory directory = DataDirectory.open(root, 0)) {
			directory.replace(IdentityFile.create("test", new ServerAddress("a", 1), true).bootstrapping(), with("a"));
			long snapshot = directory.log().firstIndex() - 1;
			directory.log().append(List.of(entry(snapshot + 1, "b"), entry(snapshot + 2, "c")));
			ClusterState replayed = directory.replay(new AppliedState(with("x"), snapshot + appliedEntries));
			assertThat(replayed.persistentEntries().map(Entry::getKey)).as(situation).containsExactly(keys.split(" "));
		}
	}

	private static ClusterState with(String key) {
		return ClusterStateMachine.apply(EMPTY, put(key)).state();
	}

	private static LogEntry entry(long index, String key) {
		LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
		entry.setId(new LogId(index, 1));
		entry.setData(ByteBuffer.wrap(put(key).toByteArray()));
		return entry;
	}

	private static CommandBatch put(String key) {
		CommandBatch.Builder batch = CommandBatch.newBuilder();
		batch.addCommandsBuilder().getPutBuilder().setKey(key);
		return batch.build();
	}

}
