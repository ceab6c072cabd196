package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.google.protobuf.ByteString;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.testing.SimulatedDisk;
import io.submarine.cluster.testing.SimulatedDisk.Restart;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Cuts the power and kills the process at each step of changing a server's files. The
 * server must always restart, and must find the state from either before or after the
 * change. Each log entry in these tests puts a key that consists of one letter, so a
 * string of letters describes the data.
 */
@Tag("simulation")
class PowerFailureTests {

	private static final String CLUSTER = "test";

	/** Several levels of directories are created at the first startup. */
	private static final String DIRECTORY = "data/test";

	private static final ServerAddress SELF = new ServerAddress("a", 1);

	private static final PeerId CANDIDATE = new PeerId("b", 2);

	private SimulatedDisk disk;

	private Server server;

	private ServerAddress address = SELF;

	private String environment;

	@BeforeEach
	void createDisk(@TempDir Path temporary) throws IOException {
		RaftEnvironment.prepare();
		this.disk = SimulatedDisk.in(temporary);
	}

	@AfterEach
	void stop() {
		if (this.server != null) {
			this.server.close();
		}
	}

	@Test
	void newServerKeepsItsFirstVote() throws Exception {
		this.disk.verifyCrashes(() -> start().vote(1, CANDIDATE), restart(Server::describeVote), "no vote in term 0",
				"b:2 in term 1");
	}

	@Test
	void termAndVoteSurvive() throws Exception {
		bootstrap("a");
		Restart restart = restart(Server::describeVote);
		this.disk.verifyCrashes(() -> this.server.vote(2, PeerId.emptyPeer()), restart, "no vote in term 1",
				"no vote in term 2");
		this.disk.verifyCrashes(() -> this.server.vote(2, CANDIDATE), restart, "no vote in term 2", "b:2 in term 2");
	}

	@Test
	void changedIdentitySurvives() throws Exception {
		bootstrap("a");
		this.disk.verifyCrashes(() -> this.server.directory.change(this.server.identity.withRemoved(true)),
				restart((restarted) -> restarted.identity.removed() ? "removed" : "voter"), "voter", "removed");
	}

	@Test
	void appendedLogEntriesSurvive() throws Exception {
		bootstrap("a");
		this.disk.verifyCrashes(() -> this.server.append("b"), restart(Server::describeData), "a up to 1@1",
				"ab up to 2@1");
	}

	@Test
	void compactedLogIsAlwaysCoveredByASnapshot() throws Exception {
		bootstrap("ab");
		this.server.saveSnapshot();
		this.server.append("c");
		this.disk.syncAll();
		Restart restart = restart(Server::describeSnapshot);
		this.disk.verifyCrashes(this.server::saveSnapshot, restart, "abc up to 3@1, snapshot 2",
				"abc up to 3@1, snapshot 3");
		this.disk.verifyCrashes(() -> this.server.directory.log().removeBefore(4), restart,
				"abc up to 3@1, snapshot 3");
		assertThat(this.server.directory.snapshotDirectory().toFile().list()).containsExactly("snapshot_3");
	}

	@Test
	void snapshotSurvivesAfterACleanupHasDeletedTheEmptySnapshotDirectory() throws Exception {
		bootstrap("a");
		Files.delete(this.server.directory.snapshotDirectory());
		this.disk.syncAll();
		start();
		this.disk.verifyPowerFailures(this.server::saveSnapshot, restart(Server::describeSnapshot),
				"a up to 1@1, snapshot 0", "a up to 1@1, snapshot 1");
	}

	@Test
	void downloadedSnapshotReplacesAShorterLog(@TempDir Path leader) throws Exception {
		bootstrap("a");
		this.server.saveSnapshot();
		this.server.append("b");
		verifyDownload(leader, "ab up to 2@1, snapshot 1");
	}

	/**
	 * The entries from "b" on were never committed. If the power fails before the log is
	 * discarded, the entries "d" and "e" must not be applied to the leader's snapshot.
	 */
	@Test
	void downloadedSnapshotIsNotMixedWithAConflictingLog(@TempDir Path leader) throws Exception {
		bootstrap("abcde");
		verifyDownload(leader, "abcde up to 5@1, snapshot 0");
	}

	private void verifyDownload(Path leader, String before) throws Exception {
		this.server.vote(2, CANDIDATE);
		this.disk.syncAll();
		String after = "axy up to 3@2, snapshot 3";
		Restart restart = restart(Server::describeSnapshot);
		this.disk.verifyCrashes(
				() -> assertThat(SnapshotDownload
					.run(this.server.snapshots, leader, state("axy"), this.server.description(new LogId(3, 2)),
							this.server.identity.dataSet())
					.isOk()).isTrue(),
				restart, before, after);
		this.disk.verifyPowerFailures(() -> this.server.directory.log().reset(4), restart, after);
	}

	/** This fsync does not protect data, but keeps the disk available for the log. */
	@Test
	void largeSnapshotIsFsyncedInParts() throws Exception {
		ClusterState state = state("");
		for (int key = 0; key < 100; key++) {
			state = put(state, "key-" + key, ByteString.copyFrom(new byte[50_000]));
		}
		ClusterState large = state.withoutFeed();
		List<Integer> sizes = this.disk.sizesAtFsync(SnapshotFiles.STATE,
				() -> new SnapshotFiles(CLUSTER).write(large, this.disk.root(), SnapshotMeta.getDefaultInstance(), 1));
		assertThat(sizes).hasSize(2);
		assertThat(sizes.get(0)).isBetween(4 << 20, sizes.get(1) - 1);
	}

	@Test
	void recoveryKeepsTheDataAndArchivesTheOldFiles() throws Exception {
		bootstrap("ab");
		this.disk.verifyCrashes(
				() -> this.server.directory.recover(List.of(this.server.identity.dataSet()), () -> state("")),
				restart(Server::describeArchives), "ab up to 2@1, archives []", "ab up to 10000@1, archives [ab]");
	}

	@Test
	void changeOfAddressKeepsTheDataAndArchivesTheOldFiles() throws Exception {
		bootstrap("ab");
		this.address = new ServerAddress("c", 3);
		// Each restart completes or repeats the change, so there is only one outcome.
		this.disk.verifyPowerFailures(this::start, restart(Server::describeArchives),
				"ab up to 10000@1, archives [ab]");
	}

	@Test
	void markerOfReplacedDataSurvives() throws Exception {
		bootstrap("a");
		this.disk.verifyCrashes(this.server.directory.markers()::markReplaced,
				restart((restarted) -> restarted.directory.markers().isReplaced() ? "replaced" : "current"), "current",
				"replaced");
	}

	@Test
	void divergedServerDoesNotRestart() throws Exception {
		bootstrap("a");
		this.disk.verifyPowerFailures(() -> this.server.directory.markers().markDiverged("a test requested it"),
				(root) -> {
					try {
						return restart(Server::describeData).run(root);
					}
					catch (ServerStartException ex) {
						return ex.getMessage().contains("differs from the state of the majority") ? "diverged"
								: ex.toString();
					}
				}, "a up to 1@1", "diverged");
	}

	@Test
	void longerLockTrustSurvives() throws Exception {
		bootstrap("a");
		this.disk.verifyCrashes(() -> new LockTrustFile(this.server.directory.root()).store(9_000),
				restart((restarted) -> new LockTrustFile(restarted.directory.root()).millisAtStart() + " ms"), "0 ms",
				"9000 ms");
	}

	@Test
	void knowledgeOfDataSurvivesEvenIfNoServerHasCreatedTheDirectory() throws Exception {
		this.disk.verifyPowerFailures(() -> KnownData.remember(this.disk.root().resolve(DIRECTORY)),
				(root) -> KnownData.isRemembered(root.resolve(DIRECTORY)) ? "known" : "unknown", "unknown", "known");
	}

	/**
	 * The environment may change until the server has data. If the old file returned
	 * after that point, the server would refuse to start.
	 */
	@Test
	void removedEnvironmentDoesNotReturn() throws Exception {
		this.environment = "staging";
		start();
		this.disk.syncAll();
		this.environment = null;
		this.disk.verifyCrashes(() -> start().directory.change(this.server.identity.bootstrapping()),
				restart((restarted) -> restarted.identity.isVoter() ? "voter" : "new"), "new", "voter");
	}

	private Server start() {
		stop();
		this.server = new Server(this.disk.root());
		return this.server;
	}

	/** Starts the only voter of a new cluster, and appends one log entry for each key. */
	private void bootstrap(String keys) throws IOException {
		start().directory.change(this.server.identity.bootstrapping());
		start().vote(1, PeerId.emptyPeer());
		this.server.append(keys);
		this.disk.syncAll();
	}

	private Restart restart(Description description) {
		return (root) -> {
			try (Server restarted = new Server(root)) {
				return description.of(restarted);
			}
		};
	}

	private static ClusterState state(String keys) {
		ClusterState state = ClusterState.empty(CLUSTER, DefaultLimits.limits()).restored(0, 1);
		for (String key : letters(keys)) {
			state = put(state, key, ByteString.EMPTY);
		}
		return state;
	}

	private static ClusterState put(ClusterState state, String key, ByteString value) {
		Command put = Command.newBuilder().setPut(Put.newBuilder().setKey(key).setValue(value)).build();
		return ClusterStateMachine.apply(state, CommandBatch.newBuilder().addCommands(put).build()).state();
	}

	private static List<String> letters(String keys) {
		return keys.chars().mapToObj(Character::toString).toList();
	}

	private static String keys(ClusterState state) {
		return state.list("", "", 100)
			.getEntriesList()
			.stream()
			.map((entry) -> entry.getKey())
			.collect(Collectors.joining());
	}

	private interface Description {

		String of(Server server) throws IOException;

	}

	/** Uses the storage in the same order as the server and its Raft node. */
	private final class Server implements AutoCloseable {

		private final DataDirectory directory;

		private final IdentityFile identity;

		private final SnapshotFiles files = new SnapshotFiles(CLUSTER);

		private final CheckedSnapshotStorage snapshots;

		private final RaftMetaStorage votes;

		Server(Path diskRoot) {
			Path root = diskRoot.resolve(DIRECTORY);
			ServerAddress self = PowerFailureTests.this.address;
			this.directory = DataDirectory.open(root, 0);
			try {
				EnvironmentFile.check(root, PowerFailureTests.this.environment);
				this.identity = this.directory.check(CLUSTER, self, List.of(self), self, this.files);
				EnvironmentFile.write(root, PowerFailureTests.this.environment);
			}
			catch (RuntimeException ex) {
				this.directory.close();
				throw ex;
			}
			this.votes = new RaftMetaFile.Storage(this.directory.metaDirectory());
			assertThat(this.votes.init(new RaftMetaStorageOptions())).isTrue();
			this.snapshots = new CheckedSnapshotStorage(this.directory.snapshotDirectory(), new RaftOptions(), null);
			assertThat(this.snapshots.init(null)).isTrue();
		}

		void vote(long term, PeerId candidate) {
			assertThat(this.votes.setTermAndVotedFor(term, candidate)).isTrue();
		}

		void append(String keys) throws IOException {
			for (String key : letters(keys)) {
				Command put = Command.newBuilder().setPut(Put.newBuilder().setKey(key)).build();
				LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
				entry.setId(new LogId(this.directory.log().lastIndex() + 1, this.votes.getTerm()));
				entry.setData(ByteBuffer.wrap(CommandBatch.newBuilder().addCommands(put).build().toByteArray()));
				this.directory.log().append(List.of(entry));
			}
		}

		void saveSnapshot() throws IOException {
			SnapshotMeta description = description(end());
			SnapshotWriter writer = Objects.requireNonNull(this.snapshots.create());
			this.files.write(replay(), this.directory.root().resolve(writer.getPath()), description,
					this.identity.dataSet());
			SnapshotFiles.NAMES.forEach(writer::addFile);
			writer.saveMeta(description);
			writer.close();
		}

		SnapshotMeta description(LogId last) {
			return SnapshotMeta.newBuilder()
				.setLastIncludedIndex(last.getIndex())
				.setLastIncludedTerm(last.getTerm())
				.addPeers(this.identity.peer().toString())
				.build();
		}

		private ClusterState replay() throws IOException {
			return LogReplay.read(this.identity, this.directory, this.files);
		}

		private LogId end() throws IOException {
			Path snapshot = SnapshotFiles.newest(this.directory.snapshotDirectory());
			return this.directory.log()
				.endAfter(
						(snapshot != null)
								? SnapshotFiles.lastIncluded(
										SnapshotManifest.read(snapshot, this.identity.dataSet()).description())
								: new LogId());
		}

		String describeVote() {
			PeerId candidate = this.votes.getVotedFor();
			return (candidate.isEmpty() ? "no vote" : candidate.toString()) + " in term " + this.votes.getTerm();
		}

		/** Describes the data as a recovery would find it. */
		String describeData() throws IOException {
			LogId end = end();
			return "%s up to %s@%s".formatted(keys(replay()), end.getIndex(), end.getTerm());
		}

		String describeSnapshot() throws IOException {
			assertThat(this.directory.lastId()).isEqualTo(end());
			return describeData() + ", snapshot " + this.snapshots.getLastSnapshotIndex();
		}

		/** Restores each archive, which fails if the archive is incomplete. */
		String describeArchives() throws IOException {
			List<String> archives = new ArrayList<>();
			try (DirectoryStream<Path> found = Files.newDirectoryStream(this.directory.root(), "before-*")) {
				for (Path archive : found) {
					archives.add(keys(OldDirectory.state(archive, CLUSTER, false)));
				}
			}
			return describeData() + ", archives " + archives.stream().sorted().toList();
		}

		@Override
		public void close() {
			this.directory.close();
		}

	}

}
