package io.submarine.cluster.internal.support.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

/** Tests of {@link LockFile}. */
class LockFileTests {

	private static final int REFUSED = 3;

	@TempDir
	private Path directory;

	@Test
	void secondAttemptInTheSameProcessLeavesTheLockInPlace() throws Exception {
		try (LockFile lock = LockFile.tryLock(this.directory, "lock")) {
			assertThat(LockFile.tryLock(this.directory, "lock")).isNull();
			assertThat(LockFile.tryLock(this.directory.resolve("."), "lock")).isNull();
			assertThat(lock.isHeld()).isTrue();
			Process other = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
					"-cp", System.getProperty("java.class.path"), OtherProcess.class.getName(),
					this.directory.toString())
				.start();
			try {
				assertThat(other.waitFor(1, TimeUnit.MINUTES)).isTrue();
				assertThat(other.exitValue()).isEqualTo(REFUSED);
			}
			finally {
				other.destroyForcibly();
			}
		}
	}

	@Test
	void secondCloseDoesNotFreeTheLockOfTheNextHolder() throws IOException {
		LockFile first = LockFile.tryLock(this.directory, "lock");
		first.close();
		try (LockFile second = LockFile.tryLock(this.directory, "lock")) {
			first.close();
			assertThat(second.isHeld()).isTrue();
			assertThat(System.getProperties())
				.containsKey(LockFile.class.getName() + ":" + this.directory.toRealPath().resolve("lock"));
		}
	}

	@Test
	void fileCanBeLockedAfterAnEarlierAttemptFailedWithAnIoError() throws IOException {
		Path inTheWay = Files.createDirectory(this.directory.resolve("lock"));
		assertThatIOException().isThrownBy(() -> LockFile.tryLock(this.directory, "lock"));
		Files.delete(inTheWay);
		try (LockFile lock = LockFile.tryLock(this.directory, "lock")) {
			assertThat(lock).isNotNull();
		}
	}

	static final class OtherProcess {

		public static void main(String[] args) throws IOException {
			System.exit((LockFile.tryLock(Path.of(args[0]), "lock") == null) ? REFUSED : 0);
		}

	}

}
