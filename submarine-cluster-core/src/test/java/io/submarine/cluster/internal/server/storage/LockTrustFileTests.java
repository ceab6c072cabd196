package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how a server reports that it cannot record the lock trust of other servers. */
@ExtendWith(OutputCaptureExtension.class)
class LockTrustFileTests {

	@Test
	void eachSeriesOfFailedWritesCausesOneWarning(@TempDir Path root, CapturedOutput output) throws IOException {
		Path directory = root.resolve("data");
		LockTrustFile file = new LockTrustFile(directory);
		file.store(9_000);
		file.store(9_000);
		assertThat(warnings(output)).isOne();

		Files.createDirectory(directory);
		file.store(9_000);
		assertThat(new LockTrustFile(directory).millisAtStart()).isEqualTo(9_000);

		FileSystemUtils.deleteRecursively(directory);
		file.store(12_000);
		assertThat(warnings(output)).isEqualTo(2);
	}

	private static long warnings(CapturedOutput output) {
		return output.getAll().lines().filter((line) -> line.contains("a lock can briefly have two holders")).count();
	}

}
