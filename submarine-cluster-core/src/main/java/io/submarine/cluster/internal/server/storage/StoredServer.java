package io.submarine.cluster.internal.server.storage;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;

/**
 * The addresses stored in an {@link IdentityFile}, for use by an instance that does not
 * know yet whether it is a server. Reading them neither locks the data directory nor
 * loads any JRaft classes.
 *
 * @param directory the data directory
 * @param address the address of the server that wrote the data directory
 * @param voters the last known voters
 */
public record StoredServer(Path directory, ServerAddress address, List<ServerAddress> voters) {

	/**
	 * Reads the addresses from the identity file in the given directory.
	 * @return the addresses, or an empty result if the directory has no identity file or
	 * was written in database mode
	 * @throws ServerStartException if the identity file is corrupt
	 */
	public static Optional<StoredServer> read(Path directory) {
		Path file = directory.resolve(IdentityFile.NAME);
		return Optional.of(file)
			.filter(Files::exists)
			.map(CheckedProperties::read)
			.filter((properties) -> !properties.containsKey(IdentityFile.DATABASE_MODE))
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
