package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The other end of an accepted loopback connection. All callers have the same IP address,
 * so a proxy can tell them apart only by the process that owns the socket. Requires
 * Linux.
 *
 * @param inode the number by which the kernel identifies the socket
 */
record CallerSocket(String inode) {

	private static final int INODE_COLUMN = 9;

	static Optional<CallerSocket> of(Socket accepted) {
		String from = String.format(Locale.ROOT, ":%04X", accepted.getPort());
		String to = String.format(Locale.ROOT, ":%04X", accepted.getLocalPort());
		return Stream.of(Path.of("/proc/net/tcp6"), Path.of("/proc/net/tcp"))
			.filter(Files::exists)
			.flatMap((table) -> read(table).stream())
			.filter((line) -> line.contains(from))
			.map((line) -> line.strip().split(" +", -1))
			.filter((columns) -> columns[1].endsWith(from) && columns[2].endsWith(to))
			.map((columns) -> new CallerSocket(columns[INODE_COLUMN]))
			.findFirst();
	}

	private static List<String> read(Path table) {
		try {
			return Files.readAllLines(table);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	boolean belongsTo(OwnedProcess process) {
		try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + process.pid() + "/fd"))) {
			return descriptors.anyMatch(this::isTargetOf);
		}
		catch (IOException | UncheckedIOException ex) {
			// The process has exited.
			return false;
		}
	}

	private boolean isTargetOf(Path descriptor) {
		try {
			return Files.readSymbolicLink(descriptor).toString().equals("socket:[" + this.inode + "]");
		}
		catch (IOException ex) {
			// The process has closed the descriptor.
			return false;
		}
	}

}
