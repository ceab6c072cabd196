package io.submarine.cluster.internal.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;

/**
 * The addresses stored in the identity file of a Raft server, for use by an instance that
 * is no such server, or does not know yet. Reading them does not lock the data directory.
 *
 * @param directory the data directory
 * @param address the address of the server that wrote the data directory
 * @param voters the last known voters
 */
public record StoredServer(Path directory, ServerAddress address, List<ServerAddress> voters) {

	/** The name of the identity file. */
	public static final String FILE = "identity";

	/**
	 * The property that marks a directory of an earlier release's database mode, which
	 * can only be restored.
	 */
	public static final String DATABASE_MODE = "database-mode";

	/**
	 * Reads the addresses from the identity file in the given directory.
	 * @return the addresses, or an empty result if the directory has no identity file or
	 * was written in database mode
	 * @throws ServerStartException if the identity file is corrupt
	 */
	public static Optional<StoredServer> read(Path directory) {
		Path file = directory.resolve(FILE);
		return Optional.of(file)
			.filter(Files::exists)
			.map(CheckedProperties::read)
			.filter((properties) -> !properties.containsKey(DATABASE_MODE))
			.map((properties) -> parse(directory, file, properties));
	}

	private static StoredServer parse(Path directory, Path file, Map<String, String> properties) {
		try {
			// A voter is stored as host:port:id. The colons of an IPv6 address are
			// stored as '~'.
			List<ServerAddress> voters = Stream.of(properties.getOrDefault("voters", "").split(","))
				.filter((voter) -> !voter.isEmpty())
				.map((voter) -> voter.replaceFirst("(:\\d+):\\d+$", "$1"))
				.map((voter) -> voter.contains("~") ? "[" + voter.replace(":", "]:").replace('~', ':') : voter)
				.map(ServerAddress::parse)
				.toList();
			return new StoredServer(directory, ServerAddress.parse(properties.getOrDefault("server", "")), voters);
		}
		catch (IllegalArgumentException ex) {
			throw ServerStartException.corrupt(file, "is corrupt: " + ex.getMessage(), ex);
		}
	}

	/**
	 * Returns whether the server was the only voter of its cluster.
	 */
	public boolean wasAlone() {
		return this.voters.equals(List.of(this.address));
	}

}
