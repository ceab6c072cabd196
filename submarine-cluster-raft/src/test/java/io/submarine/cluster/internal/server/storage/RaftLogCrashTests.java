package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.submarine.cluster.internal.server.ServerStartException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

/**
 * Simulates a power loss before each write, fsync, rename and delete. We make one copy of
 * the disk for each subset of the changes that were not fsynced. Each copy must open and
 * contain the log from either before or after the operation in progress.
 */
class RaftLogCrashTests {

	private static final long FILE_BYTES = 3_000;

	/** With more unsynced changes than this, random subsets are tried. */
	private static final int EXHAUSTIVE = 9;

	private final long seed = Long.getLong("log.seed", ThreadLocalRandom.current().nextLong(1_000_000_000));

	private final Random random = new Random(this.seed);

	private SimulatedFolder folder = new SimulatedFolder();

	private long fileBytes = FILE_BYTES;

	private RaftLog log;

	private LogModel model = LogModel.EMPTY;

	/** The log contents that would be valid after a restart at this point. */
	private Set<LogModel> allowed = new HashSet<>(Set.of(LogModel.EMPTY));

	private long term = 1;

	private boolean created;

	private int disks;

	private String lastStep = "";

	private SimulatedFolder.Step fault = (step) -> {
	};

	@ParameterizedTest(name = "files of at most {0} bytes")
	@ValueSource(longs = { 16_000, Long.MAX_VALUE })
	void randomCrashesNeitherLoseAcknowledgedEntriesNorBringBackOverwrittenOnes(long maxLength) throws IOException {
		System.out.println("-Dlog.seed=" + this.seed);
		// With the lower limit, there is no room for preallocation.
		this.folder.maxLength = maxLength;
		open();
		for (int step = Integer.getInteger("log.steps", 100); step > 0; step--) {
			if (this.random.nextInt(5) == 0) {
				crashDuringAChange();
			}
			else {
				change();
			}
		}
		System.out.println(this.disks + " disks after a loss of power");
	}

	private void change() throws IOException {
		long inside = this.model.first() + this.random.nextInt(this.model.entries().size() + 1);
		switch (this.random.nextInt(16)) {
			case 0, 1, 2 -> removeAfter(inside - 1);
			case 3, 4 -> removeBefore(inside);
			case 5 -> removeBefore(this.model.last() + 1 + this.random.nextInt(3));
			case 6 -> reset(Math.max(1, inside - 2));
			case 8, 9 -> this.log.tidy();
			case 7 -> {
				this.log.close();
				open();
			}
			default -> append(1 + this.random.nextInt(4));
		}
	}

	/**
	 * Injects a process crash, an I/O error or a power loss while the log is being
	 * changed or opened.
	 */
	private void crashDuringAChange() throws IOException {
		int kind = this.random.nextInt(3);
		AtomicInteger steps = new AtomicInteger(this.random.nextInt(this.random.nextBoolean() ? 3 : 12));
		this.fault = (step) -> {
			if (!step.equals("write zeros") && steps.getAndDecrement() == 0) {
				if (kind == 0) {
					throw new IOException("Input/output error");
				}
				throw new Killed();
			}
		};
		try {
			change();
			open();
		}
		catch (IOException | Killed ex) {
			assertThat(steps.get()).as("%s is the simulated fault", ex).isNegative();
		}
		this.fault = (step) -> {
		};
		if (kind == 1) {
			this.folder = this.folder.afterPowerLoss(this.random::nextBoolean);
		}
		open();
	}

	@ParameterizedTest(name = "fsync fails: {0}")
	@ValueSource(booleans = { false, true })
	void unsyncedEntriesFoundAtStartupSurviveALaterPowerLoss(boolean fsyncFails) throws IOException {
		open();
		append(2);
		this.fault = (step) -> {
			if (step.equals("fsync")) {
				if (fsyncFails) {
					throw new IOException("Input/output error");
				}
				throw new Killed();
			}
		};
		try {
			append(3);
		}
		catch (IOException | Killed ex) {
			assertThat(this.log.lastIndex()).isEqualTo(2);
		}
		this.fault = (step) -> {
		};
		open();
		assertThat(this.log.lastIndex()).isEqualTo(5);
		assertThat(RaftLog.open(this.folder.afterPowerLoss(() -> false), LogModel.SERVER_ID, false, FILE_BYTES)
			.lastIndex()).isEqualTo(5);
	}

	/**
	 * Sixteen frames extend beyond the preallocated space. The next append preallocates
	 * new space after them.
	 */
	@Test
	void smallLogEntriesAppendedAfterALargeEntrySurviveAPowerLoss() throws IOException {
		this.fileBytes = RaftLog.FILE_BYTES;
		open();
		append(1);
		append(List.of(LogModel.data(2, 66_000)));
		for (int i = 0; i < 18; i++) {
			append(1);
		}
		open();
		assertThat(this.log.lastIndex()).isEqualTo(20);
	}

	@Test
	void logReopensWithoutAGapAfterAFileWithOverwrittenEntriesIsDeleted() throws IOException {
		open();
		while (this.folder.names().size() < 4) {
			append(1);
		}
		removeAfter(1);
		append(2);
		removeBefore(3);
		open();
		assertThat(this.log.firstIndex()).isEqualTo(3);
		assertThat(this.log.lastIndex()).isEqualTo(3);
	}

	@ParameterizedTest(name = "{0} number {1} fails")
	@CsvSource({ "write, 1", "write, 2", "fsync, 1", "fsync, 2", "fsync, 3", "fsync, 4", "create, 1", "create, 2",
			"fsync folder, 1", "fsync folder, 2", "rename, 1", "delete, 1" })
	void logRejectsAllChangesAfterAnIoErrorWhileRollingToANewFile(String failing, int number) throws IOException {
		open();
		append(40);
		AtomicInteger left = new AtomicInteger(number);
		this.fault = (step) -> {
			if (step.equals(failing) && left.decrementAndGet() == 0) {
				throw new IOException("No space left on device");
			}
		};
		assertThatIOException().isThrownBy(() -> append(1)).withMessage("No space left on device");
		List<String> steps = new ArrayList<>();
		this.fault = steps::add;
		long last = this.log.lastIndex();
		assertThatIOException().isThrownBy(() -> this.log.append(LogModel.entries(last + 1, last + 1, 1)));
		assertThatIOException().isThrownBy(() -> this.log.removeAfter(last));
		assertThatIOException().isThrownBy(() -> this.log.removeBefore(last + 1));
		assertThatIOException().isThrownBy(() -> this.log.reset(1));
		assertThat(LogModel.of(this.log)).isEqualTo(this.model);
		this.log.tidy();
		this.log.close();
		assertThat(steps).isEmpty();
		open();
		append(1);
	}

	@Test
	void failedFileDeletionDoesNotBlockAppendsAndIsRetriedAtTheNextStartup() throws IOException {
		open();
		append(1);
		removeBefore(2);
		this.log.tidy();
		this.fault = (step) -> {
			if (step.equals("delete")) {
				throw new IOException("The file is in use");
			}
		};
		this.log.tidy();
		append(1);
		assertThat(this.folder.names()).contains("log-1");
		this.fault = (step) -> {
		};
		open();
		assertThat(this.folder.names()).doesNotContain("log-1");
	}

	@Test
	void appendsSucceedUntilTheDiskIsCompletelyFullAndNoneIsLost() throws IOException {
		for (int room = 200; room < 1_300; room += 37) {
			this.folder = new SimulatedFolder();
			this.folder.maxLength = room;
			this.allowed = new HashSet<>(Set.of(LogModel.EMPTY));
			this.created = false;
			open();
			assertThatIOException().isThrownBy(() -> {
				for (int i = 0; i < 100; i++) {
					append(1);
				}
			});
			long needed = LogModel.entries(1, this.model.last() + 1, 1)
				.stream()
				.mapToLong((entry) -> LogFormat.encode(List.of(entry), 1, 0, new byte[0]).length())
				.sum();
			assertThat(needed).isGreaterThan(room);
			this.folder.maxLength = 16_384;
			open();
			append(1);
		}
	}

	private void open() throws IOException {
		this.folder.before = (step) -> {
			// Skip consecutive writes of zeros, because they produce no new crash states
			// of interest.
			if (!(step.equals("write zeros") && step.equals(this.lastStep))) {
				losePower();
			}
			this.lastStep = step;
			this.fault.run(step);
		};
		this.log = RaftLog.open(this.folder, LogModel.SERVER_ID, !this.created, this.fileBytes);
		this.created = true;
		LogModel found = LogModel.ofOpened(this.log);
		assertThat(found).as("-Dlog.seed=%s", this.seed).isIn(this.allowed);
		// JRaft acknowledges all log entries that it finds at startup, so they must be
		// durable from now on.
		changed(found, Set.of(found));
	}

	private void append(int count) throws IOException {
		append(LogModel.entries(this.model.last() + 1, this.model.last() + count, this.term));
	}

	private void append(List<LogEntry> entries) throws IOException {
		LogModel next = this.model.append(entries);
		this.allowed.add(next);
		this.log.append(entries);
		changed(next, Set.of(next));
	}

	private void removeAfter(long index) throws IOException {
		this.term++;
		LogModel next = this.model.removeAfter(index);
		this.allowed.add(next);
		this.log.removeAfter(index);
		changed(next, this.allowed);
	}

	private void removeBefore(long index) throws IOException {
		LogModel next = this.model.removeBefore(index);
		Set<LogModel> after = new HashSet<>(Set.of(next));
		if (index <= this.model.last() || index == this.model.first()) {
			this.allowed.forEach((log) -> after.add(log.removeBefore(index)));
		}
		this.allowed.addAll(after);
		this.log.removeBefore(index);
		changed(next, after);
	}

	private void reset(long index) throws IOException {
		this.term++;
		LogModel next = new LogModel(index, List.of());
		this.allowed.add(next);
		this.log.reset(index);
		changed(next, Set.of(next));
	}

	private void changed(LogModel next, Set<LogModel> restartFinds) throws IOException {
		this.model = next;
		this.allowed = new HashSet<>(restartFinds);
		assertThat(LogModel.of(this.log)).as("-Dlog.seed=%s", this.seed).isEqualTo(next);
		losePower();
	}

	private void losePower() {
		AtomicInteger changes = new AtomicInteger();
		this.folder.afterPowerLoss(() -> changes.incrementAndGet() > 0);
		for (int subset = 0; subset < 1 << Math.min(changes.get(), EXHAUSTIVE); subset++) {
			AtomicInteger bits = new AtomicInteger(subset);
			BooleanSupplier written = (changes.get() > EXHAUSTIVE) ? this.random::nextBoolean
					: () -> bits.getAndUpdate((left) -> left >> 1) % 2 == 1;
			try {
				RaftLog restarted = RaftLog.open(this.folder.afterPowerLoss(written), LogModel.SERVER_ID, !this.created,
						FILE_BYTES);
				assertThat(LogModel.ofOpened(restarted)).isIn(this.allowed);
				this.disks++;
			}
			catch (IOException | ServerStartException | AssertionError ex) {
				throw new AssertionError("-Dlog.seed=%s, after '%s': %s".formatted(this.seed, this.lastStep, ex), ex);
			}
		}
	}

	/**
	 * Simulates a process crash. This class is an Error so that the log does not catch
	 * it.
	 */
	private static final class Killed extends Error {

	}

}
