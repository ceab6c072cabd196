package io.submarine.cluster.internal.server.storage;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;

/**
 * The addresses in an {@link IdentityFile}, for a process that does not know yet whether
 * it is a server. Reading them locks nothing and loads no class of JRaft.
 *
 * @param directory the data directory
 * @param address the address of the server that wrote it
 * @param voters the last known voters
 */
public record StoredServer(Path directory, ServerAddress address, List<ServerAddress> voters) {

	/**
	 * Empty if no server with a server list has used the directory. Throws a
	 * {@link ServerStartException} if the file is damaged.
	 */
	public static Optional<StoredServer> read(Path directory) {
		Path file = directory.resolve(IdentityFile.NAME);
		if (!Files.exists(file)) {
			return Optional.empty();
		}
		Map<String, String> properties = CheckedProperties.read(file);
		if (properties.containsKey(IdentityFile.INSTANCE)) {
			return Optional.empty();
		}
		try {
			// A voter is host:port:id, with '~' for the colons of an IPv6 address.
			List<ServerAddress> voters = Stream.of(properties.getOrDefault("voters", "").split(","))
				.filter((voter) -> !voter.isEmpty())
				.map((voter) -> voter.replaceFirst("(:\\d+):\\d+$", "$1"))
				.map((voter) -> voter.contains("~") ? "[" + voter.replace(":", "]:").replace('~', ':') : voter)
				.map(ServerAddress::parse)
				.toList();
			return Optional
				.of(new StoredServer(directory, ServerAddress.parse(properties.getOrDefault("server", "")), voters));
		}
		catch (IllegalArgumentException ex) {
			throw ServerStartException.damaged(file, "is damaged: " + ex.getMessage(), ex);
		}
	}

	/** Whether it was the only voter of its cluster. */
	public boolean wasAlone() {
		return this.voters.equals(List.of(this.address));
	}

}
