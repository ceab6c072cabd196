package io.submarine.cluster.internal.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.LockFile;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Holds files exclusively, as a virus scanner can, while the storage needs them. On
 * Linux, {@code .ci/windows} runs these tests under Wine.
 */
@Tag("conditional")
@EnabledOnOs(value = OS.WINDOWS, disabledReason = "only Windows lets an open file block other operations")
class HeldFilesTests {

	@TempDir
	private Path root;

	@Test
	void smallFileIsReplacedAndRead() throws Exception {
		Path file = file("vote");
		whileHeld(file, () -> DurableFile.write(file, new byte[] { 1 }));
		whileHeld(file("vote.tmp"), () -> DurableFile.write(file, new byte[] { 2 }));
		whileHeld(file, () -> assertThat(RetryingFiles.readAllBytes(file)).containsExactly(2));
	}

	@Test
	void lockFileIsLocked() throws Exception {
		whileHeld(file("lock"), () -> LockFile.tryLock(this.root, "lock").close());
	}

	@Test
	void raftLogIsOpened() throws Exception {
		LogDirectory directory = new DiskLogDirectory(this.root);
		RaftLog.open(directory, 1, true, RaftLog.FILE_BYTES).close();
		whileHeld(this.root.resolve(LogControl.NAME),
				() -> RaftLog.open(directory, 1, false, RaftLog.FILE_BYTES).close());
	}

	@Test
	void runningRaftLogReplacesItsControlFile() throws Exception {
		try (RaftLog log = RaftLog.open(new DiskLogDirectory(this.root), 1, true, RaftLog.FILE_BYTES)) {
			whileHeld(this.root.resolve(LogControl.NAME), () -> log.reset(100));
		}
	}

	@Test
	void directoryIsRenamedAndDeleted() throws Exception {
		Path target = this.root.resolve("new");
		whileHeld(file("old/log/control"), () -> RetryingFiles.rename(this.root.resolve("old"), target));
		whileHeld(target.resolve("log/control"), () -> RetryingFiles.deleteRecursively(target));
		assertThat(this.root).isEmptyDirectory();
	}

	@Test
	void snapshotIsWrittenPublishedAndOpened() throws Exception {
		CheckedSnapshotStorage storage = new CheckedSnapshotStorage(this.root, new RaftOptions(), null);
		whileHeld(file("temp/leftover"), () -> assertThat(storage.init(null)).isTrue());
		whileHeld(file("temp/leftover"), () -> assertThat(storage.create()).isNotNull());

		SnapshotWriter first = writer(storage, 1);
		whileHeld(file("temp/" + Snapshot.JRAFT_SNAPSHOT_META_FILE), first::close);
		SnapshotWriter second = writer(storage, 2);
		whileHeld(file("temp/" + SnapshotFiles.STATE), second::close);

		assertThat(this.root.toFile().list()).containsExactly("snapshot_2");
		whileHeld(this.root.resolve("snapshot_2/" + Snapshot.JRAFT_SNAPSHOT_META_FILE),
				() -> assertThat(storage.open().listFiles()).containsExactly(SnapshotFiles.STATE));
	}

	/** Wine renames a directory that contains an open file, but not an open directory. */
	@Test
	void snapshotIsPublishedAfterAFailedRename() throws Exception {
		SnapshotWriter writer = writer(new CheckedSnapshotStorage(this.root, new RaftOptions(), null), 1);
		try (Closeable held = Files.newDirectoryStream(this.root.resolve("temp"))) {
			releaseWhenWaiting(held, writer::close);
		}
		assertThat(this.root.resolve("snapshot_1").toFile().list()).containsExactlyInAnyOrder(SnapshotFiles.STATE,
				Snapshot.JRAFT_SNAPSHOT_META_FILE);
	}

	private SnapshotWriter writer(CheckedSnapshotStorage storage, long index) throws IOException {
		SnapshotWriter writer = storage.create();
		file("temp/" + SnapshotFiles.STATE);
		writer.addFile(SnapshotFiles.STATE);
		writer.saveMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(1).build());
		return writer;
	}

	private Path file(String name) throws IOException {
		Path file = this.root.resolve(name);
		Files.createDirectories(file.getParent());
		return Files.write(file, new byte[1]);
	}

	private static void whileHeld(Path file, Action action) throws Exception {
		releaseWhenWaiting(
				FileChannel.open(file, option("NOSHARE_READ"), option("NOSHARE_WRITE"), option("NOSHARE_DELETE")),
				action);
	}

	/** Uses reflection, because the compiler warns about this class of the JDK. */
	private static OpenOption option(String name) throws ReflectiveOperationException {
		return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption").getField(name).get(null);
	}

	/** Runs the action, and releases the file only after the first attempt is over. */
	private static void releaseWhenWaiting(Closeable held, Action action) throws Exception {
		FutureTask<Boolean> task = new FutureTask<>(() -> {
			action.run();
			return true;
		});
		Thread thread = new Thread(task);
		try (held) {
			thread.start();
			Awaitility.await()
				.atMost(Duration.ofMinutes(1))
				.until(() -> task.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
		}
		task.get();
	}

	private interface Action {

		void run() throws IOException;

	}

}
