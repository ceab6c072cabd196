package io.submarine.cluster.internal.server.storage;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DiskMonitorTests {

	private final AtomicLong free = new AtomicLong(1_000 << 20);

	private final AtomicLong snapshot = new AtomicLong();

	private final DiskMonitor disk = new DiskMonitor(Path.of("data"), 100 << 20, this.snapshot::get,
			(directory) -> this.free.get());

	private void look(long megabytes) {
		this.free.set(megabytes << 20);
		this.disk.check();
	}

	@Test
	void shortageOfSpaceIsDetectedAndDescribed() {
		look(100);
		assertThat(this.disk.problem()).isNull();
		look(99);
		assertThat(this.disk.problem()).isEqualTo("only 99 MB of disk space are free at data, but 100 MB are required"
				+ " (submarine.cluster.min-free-disk plus room for a snapshot)");
		assertThat(this.disk.isFull()).isFalse();
		look(49);
		assertThat(this.disk.isFull()).isTrue();
		look(100);
		assertThat(this.disk.isFull()).isFalse();
		assertThat(this.disk.problem()).isNotNull();
		look(110);
		assertThat(this.disk.problem()).isNull();
	}

	@Test
	void requiredFreeSpaceIncludesRoomForASnapshot() {
		look(200);
		assertThat(this.disk.problem()).isNull();
		this.snapshot.set(160 << 20);
		look(200);
		assertThat(this.disk.problem()).contains("200 MB of disk space are free", "260 MB are required");
		assertThat(this.disk.isFull()).isTrue();
	}

	@Test
	void noProblemIsReportedIfTheFreeSpaceCannotBeRead() {
		DiskMonitor monitor = new DiskMonitor(Path.of("no/such/directory"), 1, () -> 0, DiskMonitor::freeSpace);
		monitor.check();
		assertThat(monitor.problem()).isNull();
	}

	@Test
	void logAtItsSizeLimitForOverFiveSecondsIsTreatedAsAFullDisk() {
		this.disk.watchLog(() -> true);
		this.disk.checkLog(0);
		this.disk.checkLog(5_000_000_000L);
		assertThat(this.disk.problem()).isNull();
		assertThat(this.disk.isFull()).isFalse();
		this.disk.checkLog(5_000_000_001L);
		assertThat(this.disk.problem()).contains("the Raft log at data has reached its size limit");
		assertThat(this.disk.isFull()).isTrue();
		assertThat(this.disk.hasNoSpace()).as("a leader's snapshot would make room").isFalse();
		this.disk.watchLog(() -> false);
		this.disk.checkLog(6_000_000_000L);
		assertThat(this.disk.problem()).isNull();
	}

	@Test
	void noProblemIsReportedIfTheMinimumFreeSpaceIsZero() {
		DiskMonitor monitor = new DiskMonitor(Path.of("data"), 0, () -> 0, (directory) -> 0);
		monitor.check();
		assertThat(monitor.problem()).isNull();
	}

}
