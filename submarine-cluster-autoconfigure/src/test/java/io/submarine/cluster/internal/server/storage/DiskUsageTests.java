package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.ServerAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class DiskUsageTests {

	private DataDirectory directory;

	private DiskUsage usage;

	@BeforeEach
	void open(@TempDir Path root) {
		ServerAddress self = ServerAddress.parse("a:6060");
		this.directory = DataDirectory.open(root, 0);
		this.directory.check("test", self, List.of(self), self, new SnapshotFiles("test"));
		this.usage = new DiskUsage(this.directory);
	}

	@AfterEach
	void close() {
		this.directory.close();
	}

	@Test
	void idleServerReadsSizesEveryTenSeconds() throws IOException {
		assertThat(secondsWithNewSize(35)).containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 20, 30);
	}

	@Test
	void sizesAreReadEverySecondAgainAfterAWrite() throws IOException {
		secondsWithNewSize(35);
		this.directory.log().append(LogModel.entries(1, 1, 1));
		assertThat(secondsWithNewSize(25)).containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 21);
	}

	/** Adds a byte to the log's folder before each update. */
	private List<Integer> secondsWithNewSize(int seconds) throws IOException {
		List<Integer> noticed = new ArrayList<>();
		for (int second = 1; second <= seconds; second++) {
			long before = this.usage.sizes().logBytes();
			Files.writeString(Files.createTempFile(this.directory.logFolder(), "byte", null), "x");
			this.usage.update();
			if (this.usage.sizes().logBytes() > before) {
				noticed.add(second);
			}
		}
		return noticed;
	}

}
