package io.submarine.cluster.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Makes each flush of a database server slower, as a network disk does. The server
 * preloads a small C library, which this class compiles. Unlike with PostgreSQL's
 * {@code commit_delay}, a commit cannot join a flush that has already begun. Thread-safe.
 *
 * @see PostgresServer#start(SlowFlushes)
 * @see MySqlServer#MySqlServer(MySqlServer.Product, SlowFlushes)
 */
public final class SlowFlushes implements AutoCloseable {

	private static final String SOURCE = "slow-flushes.c";

	private static final long DELAY_OFFSET = 0;

	private static final long COUNT_OFFSET = Long.BYTES;

	private final Path library;

	private final ServerShell shell;

	private final MemorySegment control;

	/**
	 * Compiles the library. Flushes are not delayed until {@link #setDelay} is called.
	 */
	public SlowFlushes() {
		if (!isAvailable()) {
			throw new IllegalStateException(
					"Slow flushes need Linux and the C compiler cc. Install the packages 'gcc' and 'libc6-dev'.");
		}
		try (InputStream source = Objects.requireNonNull(SlowFlushes.class.getResourceAsStream(SOURCE))) {
			// The server may run as another user.
			Path directory = Files.setPosixFilePermissions(Files.createTempDirectory("flushes").toAbsolutePath(),
					PosixFilePermissions.fromString("rwxr-xr-x"));
			this.library = directory.resolve("slow-flushes.so");
			this.shell = new ServerShell(List.of(), directory, ":");
			Files.copy(source, directory.resolve(SOURCE));
			this.control = map(directory.resolve("control"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		this.shell.run("""
				cc -shared -fPIC -O2 -Wall -DCONTROL_FILE="\\"$PWD/control\\"" -o '%1$s' %2$s -ldl &&
					chmod a+rx '%1$s' && chmod a+rw control
				""".formatted(this.library, SOURCE));
	}

	private static MemorySegment map(Path file) throws IOException {
		try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ,
				StandardOpenOption.WRITE)) {
			return channel.map(FileChannel.MapMode.READ_WRITE, 0, 2L * Long.BYTES, Arena.ofAuto());
		}
	}

	/**
	 * Returns whether this machine can compile and preload the library.
	 * @return whether an instance can be created
	 */
	public static boolean isAvailable() {
		return System.getProperty("os.name").equals("Linux") && ServerScript.find("cc").isPresent();
	}

	/**
	 * Changes the delay, also for running servers.
	 * @param delay the time that is added to each flush
	 */
	public void setDelay(Duration delay) {
		if (delay.isNegative()) {
			throw new IllegalArgumentException("The delay of a flush must not be negative, but is " + delay);
		}
		ValueLayout.JAVA_LONG.varHandle().setVolatile(this.control, DELAY_OFFSET, delay.toNanos());
	}

	/**
	 * Counts the flushes.
	 * @return how many flushes all servers that use this instance have begun
	 */
	public long count() {
		return (long) ValueLayout.JAVA_LONG.varHandle().getVolatile(this.control, COUNT_OFFSET);
	}

	/** Returns the shell's assignment that makes the following program slow. */
	String preload() {
		return "LD_PRELOAD='%s'".formatted(this.library);
	}

	/** Deletes the library, which must happen after its servers have been closed. */
	@Override
	public void close() {
		this.shell.close();
	}

}
