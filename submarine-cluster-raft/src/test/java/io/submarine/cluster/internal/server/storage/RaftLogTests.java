package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import com.alipay.sofa.jraft.entity.LogEntry;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

@Tag("conditional")
class RaftLogTests {

	private static final long FILE_BYTES = 8_000;

	private final ExecutorService threads = Executors.newCachedThreadPool();

	@TempDir
	private Path folder;

	private volatile RaftLog log;

	@BeforeEach
	void open() throws IOException {
		this.log = RaftLog.open(new DiskLogDirectory(this.folder), LogModel.SERVER_ID, true, FILE_BYTES);
	}

	@AfterEach
	void close() throws IOException {
		this.threads.shutdownNow();
		this.log.close();
	}

	private void restart() throws IOException {
		this.log.close();
		open();
	}

	private List<String> files() throws IOException {
		return new DiskLogDirectory(this.folder).names();
	}

	@Test
	void logMatchesAnInMemoryModelUnderRandomChangesAndConcurrentReads() throws Exception {
		long seed = Long.getLong("log.seed", ThreadLocalRandom.current().nextLong(1_000_000_000));
		System.out.println("-Dlog.seed=" + seed);
		Random random = new Random(seed);
		LogModel model = LogModel.EMPTY;
		long term = 1;
		for (int run = 0; run < 8; run++) {
			AtomicBoolean done = new AtomicBoolean();
			List<Future<?>> readers = List.of(read(done), read(done));
			for (int step = 0; step < 40; step++) {
				long inside = model.first() + random.nextInt(model.entries().size() + 1);
				switch (random.nextInt(20)) {
					case 0, 1 -> {
						this.log.removeBefore(inside);
						model = model.removeBefore(inside);
					}
					case 2 -> {
						model = model.removeBefore(model.last() + 3);
						this.log.removeBefore(model.first());
					}
					case 3 -> {
						model = new LogModel(model.last() + 1, List.of());
						this.log.reset(model.first());
					}
					case 4, 5, 6 -> {
						term++;
						this.log.removeAfter(inside - 1);
						model = model.removeAfter(inside - 1);
					}
					default -> this.log.tidy();
				}
				assertThat(LogModel.of(this.log)).isEqualTo(model);
				List<LogEntry> entries = LogModel.entries(model.last() + 1, model.last() + 1 + random.nextInt(8), term);
				this.log.append(entries);
				model = model.append(entries);
			}
			done.set(true);
			for (Future<?> reader : readers) {
				reader.get();
			}
			restart();
			assertThat(LogModel.ofOpened(this.log)).isEqualTo(model);
		}
	}

	private Future<?> read(AtomicBoolean done) {
		return this.threads.submit(() -> {
			while (!done.get() && !Thread.currentThread().isInterrupted()) {
				long index = Math.max(1, this.log.lastIndex() - ThreadLocalRandom.current().nextInt(30));
				LogEntry entry = this.log.get(index);
				if (entry != null) {
					assertThat(entry).isEqualTo(LogModel.entry(index, entry.getId().getTerm()));
				}
			}
			return null;
		});
	}

	@Test
	void readDoesNotWaitForAnAppend() throws Exception {
		SimulatedFolder disk = new SimulatedFolder();
		RaftLog slow = RaftLog.open(disk, LogModel.SERVER_ID, true, RaftLog.FILE_BYTES);
		slow.append(LogModel.entries(1, 10, 1));
		CountDownLatch writing = new CountDownLatch(1);
		CompletableFuture<Void> written = new CompletableFuture<>();
		disk.before = (step) -> {
			writing.countDown();
			written.join();
		};
		Future<?> append = this.threads.submit(() -> {
			slow.append(LogModel.entries(11, 11, 1));
			return null;
		});
		try {
			writing.await();
			assertThat(this.threads.submit(() -> LogModel.of(slow)).get(1, TimeUnit.MINUTES).last()).isEqualTo(10);
		}
		finally {
			written.complete(null);
		}
		append.get();
	}

	@Test
	void appendDoesNotWaitForADeletionButCloseDoes() throws Exception {
		SimulatedFolder disk = new SimulatedFolder();
		RaftLog slow = RaftLog.open(disk, LogModel.SERVER_ID, true, RaftLog.FILE_BYTES);
		slow.append(LogModel.entries(1, 10, 1));
		slow.removeBefore(11);
		slow.tidy();
		CountDownLatch deleting = new CountDownLatch(1);
		CompletableFuture<Void> deleted = new CompletableFuture<>();
		disk.before = (step) -> {
			if (step.equals("delete")) {
				deleting.countDown();
				deleted.join();
			}
		};
		Future<?> tidy = this.threads.submit(slow::tidy);
		Thread closing = new Thread(slow::close);
		try {
			deleting.await();
			this.threads.submit(() -> {
				slow.append(LogModel.entries(11, 11, 1));
				return null;
			}).get(1, TimeUnit.MINUTES);
			closing.start();
			Awaitility.await().until(() -> closing.getState() == Thread.State.BLOCKED);
		}
		finally {
			deleted.complete(null);
		}
		tidy.get();
		closing.join();
		assertThat(disk.names()).doesNotContain("log-1");
	}

	@Test
	void readFromAConcurrentlyDeletedFileReturnsNullAndTheLogStaysWritable() throws IOException {
		SimulatedFolder disk = new SimulatedFolder();
		RaftLog overtaking = RaftLog.open(disk, LogModel.SERVER_ID, true, RaftLog.FILE_BYTES);
		overtaking.append(LogModel.entries(1, 20, 1));
		disk.beforeRead = (step) -> {
			overtaking.removeAfter(5);
			overtaking.removeBefore(6);
			overtaking.append(LogModel.entries(6, 6, 2));
			overtaking.removeBefore(7);
			throw new IOException("Stream Closed");
		};
		assertThat(overtaking.get(10)).isNull();
		overtaking.append(LogModel.entries(7, 7, 2));
		assertThat(overtaking.lastIndex()).isEqualTo(7);
	}

	@Test
	void mostRecentEntriesAreReadFromMemory() throws IOException {
		List<LogEntry> entries = LogModel.entries(1, 10, 1);
		this.log.append(entries);
		assertThat(this.log.get(2)).isEqualTo(entries.get(1)).isNotSameAs(entries.get(1));
		assertThat(this.log.get(3)).isSameAs(entries.get(2));
	}

	@Test
	void compactedEntriesStayReadableUntilTheLogNextRollsToANewFile() throws IOException {
		this.log.append(LogModel.entries(1, 10, 1));
		this.log.removeBefore(11);
		assertThat(this.log.get(1)).isEqualTo(LogModel.entry(1, 1));
		this.log.append(LogModel.entries(11, 12, 1));
		this.log.removeBefore(12);
		assertThat(this.log.get(1)).isNull();
		this.log.tidy();
		assertThat(files()).containsExactlyInAnyOrder("control", "end", "log-2", "log-3");
	}

	@Test
	void fileWithCompactedEntriesIsDeletedEvenWithoutFurtherAppends() throws IOException {
		this.log.append(LogModel.entries(1, 10, 1));
		this.log.removeBefore(11);
		this.log.tidy();
		assertThat(this.log.get(1)).isEqualTo(LogModel.entry(1, 1));
		this.log.tidy();
		assertThat(this.log.get(1)).isNull();
		assertThat(files()).containsExactlyInAnyOrder("control", "end", "log-2");
	}

	@Test
	void removingAnAlreadyRemovedPrefixChangesNoFiles() throws IOException {
		this.log.append(LogModel.entries(1, 10, 1));
		this.log.removeBefore(5);
		List<String> before = files();
		this.log.removeBefore(5);
		this.log.removeBefore(4);
		assertThat(files()).containsExactlyInAnyOrderElementsOf(before);
		assertThat(this.log.firstIndex()).isEqualTo(5);
	}

	@Test
	void frequentRestartsWithFewWritesLeaveOneSmallLogFile() throws IOException {
		for (int index = 1; index <= 10; index++) {
			restart();
			this.log.append(List.of(LogModel.data(index, 50)));
		}
		assertThat(files()).containsExactlyInAnyOrder("control", "end", "log-11");
		assertThat(Files.size(this.folder.resolve("log-11"))).isLessThan(32 << 10);
	}

	@Test
	@EnabledOnOs(OS.LINUX)
	void fileHandlesAreReleasedWhenAFileIsDeletedOrTheLogIsClosed() throws IOException {
		for (int index = 1; index <= 10; index++) {
			this.log.append(LogModel.entries(index, index, 1));
			this.log.removeBefore(index + 1);
		}
		assertThat(openFiles()).isNotEmpty().allMatch(Files::exists);
		this.log.close();
		assertThat(openFiles()).isEmpty();
	}

	private List<Path> openFiles() throws IOException {
		List<Path> open = new ArrayList<>();
		for (String descriptor : new DiskLogDirectory(Path.of("/proc/self/fd")).names()) {
			Path file = Path.of("/proc/self/fd", descriptor);
			try {
				open.add(Files.readSymbolicLink(file));
			}
			catch (NoSuchFileException ex) {
				// The file was closed after it was listed.
			}
		}
		Path real = this.folder.toRealPath();
		return open.stream().filter((file) -> file.startsWith(real)).toList();
	}

	@Test
	void mixOfSmallAndLargeEntriesSurvivesARestart() throws IOException {
		this.log.close();
		this.log = RaftLog.open(new DiskLogDirectory(this.folder), LogModel.SERVER_ID, false, RaftLog.FILE_BYTES);
		LogModel model = LogModel.EMPTY;
		for (int size : new int[] { 0, 100_000, 10, 3 << 20, 10, 1_000_000, 60_000, 70_000, 1 }) {
			LogEntry entry = LogModel.data(model.last() + 1, size);
			this.log.append(List.of(entry));
			assertThat(entry.getData().remaining()).as("JRaft still needs the data").isEqualTo(size);
			model = model.append(List.of(entry));
		}
		restart();
		assertThat(LogModel.ofOpened(this.log)).isEqualTo(model);
	}

	@Test
	void spaceIsPreallocatedOnlyWhileAllRecentEntriesAreSmall() throws IOException {
		SimulatedFolder disk = new SimulatedFolder();
		List<String> steps = new ArrayList<>();
		RaftLog mixed = RaftLog.open(disk, LogModel.SERVER_ID, true, RaftLog.FILE_BYTES);
		disk.before = steps::add;
		for (int i = 0; i < 10; i++) {
			mixed.append(List.of(LogModel.data(mixed.lastIndex() + 1, 100_000)));
			mixed.append(List.of(LogModel.data(mixed.lastIndex() + 1, 100)));
		}
		assertThat(steps).doesNotContain("write zeros");
		for (int i = 0; i < 20; i++) {
			mixed.append(List.of(LogModel.data(mixed.lastIndex() + 1, 100)));
		}
		assertThat(steps).contains("write zeros");
	}

	@Test
	void onlyTheRemainingBytesOfABufferAreStored() throws IOException {
		LogEntry entry = LogModel.data(1, 0);
		entry.setData(ByteBuffer.wrap(new byte[] { 1, 2, 3, 4 }, 1, 2).asReadOnlyBuffer());
		this.log.append(List.of(entry));
		restart();
		assertThat(this.log.get(1).getData()).isEqualTo(ByteBuffer.wrap(new byte[] { 2, 3 }));
	}

	@Test
	void interruptedThreadCanOpenReadAndCloseALog() throws IOException {
		this.log.append(LogModel.entries(1, 10, 1));
		RaftLog killed = this.log;
		Thread.currentThread().interrupt();
		try (killed) {
			Path copy = Files.createDirectory(this.folder.resolve("copy"));
			for (String name : List.of("control", "log-1")) {
				Files.copy(this.folder.resolve(name), copy.resolve(name));
			}
			this.log = RaftLog.open(new DiskLogDirectory(copy), LogModel.SERVER_ID, false, FILE_BYTES);
			assertThat(LogModel.ofOpened(this.log).entries()).isEqualTo(LogModel.entries(1, 10, 1));
		}
		finally {
			assertThat(Thread.interrupted()).isTrue();
		}
		this.log.append(LogModel.entries(11, 11, 1));
	}

	@Test
	void closedLogRejectsChanges() throws IOException {
		this.log.close();
		assertThatIOException().isThrownBy(() -> this.log.reset(7)).withMessage("the Raft log is closed");
	}

	/**
	 * Never regenerate these files. They represent what servers of release 0.1 have on
	 * disk.
	 */
	@Test
	void logOfTheFirstReleaseIsRead() throws IOException {
		SimulatedFolder released = new SimulatedFolder();
		for (String name : List.of("control", "log-1", "log-2")) {
			try (InputStream in = getClass().getResourceAsStream("log-of-0.1/" + name)) {
				released.replace(name, in.readAllBytes());
			}
		}
		assertThat(LogModel.ofOpened(RaftLog.open(released, LogModel.SERVER_ID, false, FILE_BYTES)))
			.isEqualTo(new LogModel(3, LogModel.entries(3, 20, 1)).append(LogModel.entries(21, 30, 2)));
	}

}
