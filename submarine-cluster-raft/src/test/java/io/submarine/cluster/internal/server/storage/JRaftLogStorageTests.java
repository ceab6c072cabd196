package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.NodeMetrics;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.LogManagerOptions;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogManager.StableClosure;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the contract that JRaft expects every log storage to fulfill. */
@ExtendWith(OutputCaptureExtension.class)
class JRaftLogStorageTests {

	private final SimulatedFolder folder = new SimulatedFolder();

	private final List<Long> measured = new ArrayList<>();

	private JRaftLogStorage log;

	@BeforeEach
	void restart() throws IOException {
		this.log = new JRaftLogStorage(RaftLog.open(this.folder, LogModel.SERVER_ID, true, RaftLog.FILE_BYTES),
				Path.of("data/log"), () -> 7, this.measured::add);
		LogStorageOptions options = new LogStorageOptions();
		options.setConfigurationManager(new ConfigurationManager());
		assertThat(this.log.init(options)).isTrue();
	}

	private void append(long first, long last, long term) {
		assertThat(this.log.appendEntries(LogModel.entries(first, last, term))).isEqualTo(last - first + 1);
	}

	private void assertRange(long first, long last) {
		assertThat(List.of(this.log.getFirstLogIndex(), this.log.getLastLogIndex())).containsExactly(first, last);
	}

	@Test
	void newLogIsEmpty() {
		assertRange(1, 0);
		assertThat(this.log.getEntry(0)).isNull();
		assertThat(this.log.getEntry(1)).isNull();
		assertThat(this.log.lastId()).isEqualTo(new LogId(0, 0));
	}

	@Test
	@SuppressWarnings("deprecation")
	void singleAndBatchAppendsAreStoredAndTimed() {
		assertThat(this.log.appendEntry(LogModel.entry(1, 1))).isTrue();
		append(2, 10, 3);
		assertRange(1, 10);
		assertThat(this.log.getEntry(1)).isEqualTo(LogModel.entry(1, 1));
		assertThat(this.log.getTerm(2)).isEqualTo(3);
		assertThat(this.log.getTerm(11)).isZero();
		assertThat(this.log.lastId()).isEqualTo(new LogId(10, 3));
		assertThat(this.measured).containsExactly(7L, 7L);
	}

	@Test
	void prefixAndSuffixTruncationSurviveARestart() throws IOException {
		append(1, 10, 1);
		assertThat(this.log.truncatePrefix(4)).isTrue();
		assertThat(this.log.truncateSuffix(7)).isTrue();
		assertRange(4, 7);
		assertThat(this.log.getEntry(8)).isNull();
		append(8, 8, 2);
		restart();
		assertRange(4, 8);
		assertThat(this.log.getEntry(3)).isNull();
		assertThat(this.log.getEntry(8)).isEqualTo(LogModel.entry(8, 2));
	}

	@Test
	void emptyLogKeepsItsFirstIndexAfterARestart() throws IOException {
		append(1, 10, 1);
		assertThat(this.log.truncatePrefix(100)).isTrue();
		restart();
		assertRange(100, 0);
		append(100, 110, 2);
		assertThat(this.log.reset(105)).isTrue();
		assertThat(this.log.getEntry(105)).isNull();
		restart();
		assertRange(105, 0);
		append(105, 105, 3);
		assertRange(105, 105);
	}

	@Test
	void restartLoadsOnlyTheConfigurationEntriesThatWereNotTruncated() throws IOException {
		List<PeerId> peers = List.of(PeerIds.of(ServerAddress.parse("[::1]:6060"), 5), new PeerId("b", 2, 7));
		List<PeerId> old = List.of(new PeerId("c", 3));
		List<PeerId> learners = List.of(new PeerId("d", 4));
		List<PeerId> oldLearners = List.of(new PeerId("e", 5));
		LogEntry joint = configuration(3, 2, peers);
		joint.setOldPeers(old);
		joint.setLearners(learners);
		joint.setOldLearners(oldLearners);
		this.log.appendEntries(List.of(configuration(1, 1, learners), configuration(2, 1, old),
				configuration(3, 1, learners), configuration(4, 1, learners)));
		this.log.truncateSuffix(2);
		this.log.appendEntry(joint);
		this.log.truncatePrefix(2);
		restart();
		ConfigurationManager found = this.log.configurations();
		assertThat(found.get(1).isEmpty()).isTrue();
		assertThat(found.get(2).getConf().copy()).isEqualTo(new Configuration(old));
		assertThat(found.get(2).isStable()).isTrue();
		ConfigurationEntry last = found.getLastConfiguration();
		assertThat(last.getId()).isEqualTo(new LogId(3, 2));
		assertThat(last.getConf().copy()).isEqualTo(new Configuration(peers, learners));
		assertThat(last.getOldConf()).isEqualTo(new Configuration(old, oldLearners));
	}

	/**
	 * The test uses JRaft's log manager, because that class decides how the log is
	 * truncated after a snapshot.
	 */
	@ParameterizedTest(name = "snapshot up to {0} of term {1}")
	@CsvSource({ "5, 1", "5, 2", "10, 1", "10, 2", "50, 2" })
	void logContinuesAfterASnapshotAndARestart(long index, long term) throws Exception {
		append(1, 10, 1);
		SnapshotMeta snapshot = SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(term).build();
		LogId last = new LogId((term == 1) ? 10 : index, term);
		for (int run = 0; run < 4; run++) {
			LogManagerImpl manager = manager();
			try {
				manager.setSnapshot(snapshot);
				assertThat(manager.checkConsistency().isOk()).isTrue();
				assertThat(manager.getLastLogId(true)).isEqualTo(last);
				if (run > 1) {
					last = new LogId(last.getIndex() + 1, 3);
					manager.appendEntries(new ArrayList<>(List.of(LogModel.entry(last.getIndex(), 3))), new Ignored());
					assertThat(manager.getLastLogId(true)).isEqualTo(last);
				}
			}
			finally {
				manager.shutdown();
				manager.join();
			}
		}
	}

	private LogManagerImpl manager() throws IOException {
		RaftEnvironment.prepare();
		restart();
		LogManagerOptions options = new LogManagerOptions();
		options.setGroupId("test");
		options.setLogStorage(this.log);
		options.setConfigurationManager(new ConfigurationManager());
		options.setRaftOptions(new RaftOptions());
		options.setNodeMetrics(new NodeMetrics(false));
		LogManagerImpl manager = new LogManagerImpl();
		assertThat(manager.init(options)).isTrue();
		return manager;
	}

	private static LogEntry configuration(long index, long term, List<PeerId> peers) {
		LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
		entry.setId(new LogId(index, term));
		entry.setPeers(peers);
		return entry;
	}

	@Test
	void logEntryThatWouldLeaveAGapIsRejected(CapturedOutput output) throws IOException {
		append(1, 2, 1);
		assertThat(this.log.appendEntry(LogModel.entry(4, 1))).isFalse();
		assertThat(output).contains("log entry 4 cannot be appended after log entry 2");
		restart();
		assertRange(1, 2);
	}

	@Test
	void failedWriteIsLoggedWithItsCauseAndTheRemedy(CapturedOutput output) {
		this.folder.maxLength = 0;
		assertThat(this.log.appendEntries(LogModel.entries(1, 3, 1))).isZero();
		assertThat(output).contains("Failed to write to the Raft log", "Cause: No space left on device",
				"Check the disk");
		assertThat(this.log.truncatePrefix(2)).isFalse();
		assertThat(this.log.truncateSuffix(0)).isFalse();
		assertThat(this.log.reset(2)).isFalse();
	}

	@Test
	void failedReadIsLoggedWithTheFileAndOffset(CapturedOutput output) {
		append(1, 10, 1);
		this.folder.decayed = true;
		assertThat(this.log.getEntry(1)).isNull();
		assertThat(output).contains("Failed to read entry 1 of the Raft log", "log-1 is corrupt at offset 16");
	}

	private static final class Ignored extends StableClosure {

		@Override
		public void run(Status status) {
		}

	}

}
