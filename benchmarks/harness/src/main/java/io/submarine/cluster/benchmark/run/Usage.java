package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The resources that processes have used so far, according to Linux and the JVMs.
 *
 * @param cpuNanos the CPU time, without the JIT compilers
 * @param compilerNanos the CPU time of the JIT compilers
 * @param allocated the bytes that the JVMs have allocated
 * @param written the bytes that the machine has sent to the disk, or NaN if unknown
 */
record Usage(long cpuNanos, long compilerNanos, long allocated, double written) {

	private static final long TICK_NANOS = 10_000_000;

	/** Adds up the given processes and their descendants. */
	static Usage of(List<ProcessHandle> roots, long allocated, Path data) throws IOException {
		List<ProcessHandle> processes = withDescendants(roots);
		long compilers = TICK_NANOS * processes.stream().map(Usage::folder).mapToLong(Usage::compilerTicks).sum();
		return new Usage(totalCpuNanos(processes) - compilers, compilers, allocated, written(data));
	}

	static List<ProcessHandle> withDescendants(List<ProcessHandle> roots) {
		return roots.stream().flatMap((root) -> Stream.concat(Stream.of(root), root.descendants())).toList();
	}

	/** Returns the CPU time of exactly these processes, including the JIT compilers. */
	static long totalCpuNanos(List<ProcessHandle> processes) {
		// The last two fields cover ended children, such as PostgreSQL's backends.
		return TICK_NANOS
				* processes.stream().mapToLong((process) -> ticks(read(folder(process).resolve("stat")), 4)).sum();
	}

	private static Path folder(ProcessHandle process) {
		return Path.of("/proc/" + process.pid());
	}

	Usage minus(Usage earlier) {
		// Rounding to ticks can make a very small difference negative.
		return new Usage(Math.max(this.cpuNanos - earlier.cpuNanos, 0), this.compilerNanos - earlier.compilerNanos,
				this.allocated - earlier.allocated, this.written - earlier.written);
	}

	/**
	 * Reads the counter of the block device. The counter of a process would be too high,
	 * because it includes a whole folio of the page cache if one block of it has changed.
	 */
	private static double written(Path data) throws IOException {
		long device = (Long) Files.getAttribute(data, "unix:dev");
		long major = (device >> 8) & 0xfff;
		long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
		String stat = read(Path.of("/sys/dev/block/" + major + ":" + minor + "/stat")).strip();
		return stat.isEmpty() ? Double.NaN : 512.0 * Long.parseLong(stat.split(" +", -1)[6]);
	}

	private static long compilerTicks(Path process) {
		return Stream.ofNullable(process.resolve("task").toFile().listFiles())
			.flatMap(Stream::of)
			.map((thread) -> read(thread.toPath().resolve("stat")))
			.filter((stat) -> stat.contains(" CompilerThre)"))
			.mapToLong((stat) -> ticks(stat, 2))
			.sum();
	}

	/** Adds up the fields of a {@code stat} file, starting with {@code utime}. */
	private static long ticks(String stat, int fields) {
		return Stream.of(stat.substring(stat.lastIndexOf(')') + 1).split(" ", -1))
			.skip(12)
			.limit(fields)
			.mapToLong(Long::parseLong)
			.sum();
	}

	/** Returns an empty text if the process or thread has just ended. */
	private static String read(Path file) {
		try {
			return Files.readString(file, StandardCharsets.ISO_8859_1);
		}
		catch (IOException ex) {
			if (Files.exists(file)) {
				throw new UncheckedIOException(ex);
			}
			return "";
		}
	}

}
