package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class OldDirectoryTests {

	private static final ClusterState EMPTY = ClusterState.empty("test", DefaultLimits.limits());

	private static final ServerAddress SELF = new ServerAddress("a", 1);

	@TempDir
	private Path root;

	/**
	 * Writes a directory as the database mode of earlier releases did, whose voters have
	 * an ID instead of an address. The snapshot contains the key "a", and the log adds
	 * "b".
	 */
	@BeforeEach
	void writeDirectoryOfDatabaseMode() throws IOException {
		RaftEnvironment.prepare();
		try (DataDirectory directory = DataDirectory.open(this.root, 0)) {
			directory.replace(IdentityFile.create("test", SELF).bootstrapping(), with("a"));
			directory.log().append(List.of(entry(directory.log().firstIndex(), "b")));
		}
		Path file = this.root.resolve(IdentityFile.NAME);
		Map<String, String> identity = new HashMap<>(CheckedProperties.read(file));
		identity.put("database-mode", "true");
		identity.put("voters", "@%1$s:1:%1$s".formatted(identity.get("id")));
		CheckedProperties.write(file, identity);
	}

	@Test
	void directoryOfDatabaseModeIsRestoredWithItsLog() {
		ClusterState state = OldDirectory.state(this.root, "test", true);
		assertThat(state.get("a")).isNotNull();
		assertThat(state.get("b")).isNotNull();
	}

	@Test
	void serverWithAServerListNeitherRestoresNorOpensADirectoryOfDatabaseMode() {
		assertThatThrownBy(() -> OldDirectory.end(this.root, "test"))
			.hasMessageContaining("written with database mode");
		try (DataDirectory directory = DataDirectory.open(this.root, 0)) {
			assertThatThrownBy(() -> directory.check("test", SELF, List.of(SELF), SELF, new SnapshotFiles("test")))
				.hasMessageContaining("written with database mode");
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
