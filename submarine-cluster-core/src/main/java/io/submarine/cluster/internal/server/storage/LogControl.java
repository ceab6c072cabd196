package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The file that says which files make up the Raft log. It is replaced as a whole, so a
 * change of the log's files counts completely or not at all.
 *
 * @param serverId the id of the server whose log it is
 * @param firstIndex the index of the first entry; in an empty log, that of the next
 * @param files in their order; at least one
 */
record LogControl(int serverId, long firstIndex, List<Part> files) {

	static final String NAME = "control";

	static final String NEW = "control.new";

	static LogControl read(LogFolder folder) throws IOException {
		Path path = folder.path(NAME);
		byte[] content;
		try (LogFolder.Handle file = folder.open(NAME)) {
			content = new byte[(int) Math.min(file.length(), 16 << 20)];
			file.read(0, content);
		}
		Map<String, String> properties = CheckedProperties.decode(path, content);
		try {
			List<Part> files = new ArrayList<>();
			for (String file : properties.getOrDefault("files", "").split(",", -1)) {
				int colon = file.indexOf(':');
				files.add(new Part(Long.parseLong(file.substring(0, Math.max(0, colon))),
						Long.parseLong(file.substring(colon + 1))));
			}
			return new LogControl(Integer.parseInt(properties.getOrDefault("server-id", "")),
					Long.parseLong(properties.getOrDefault("first-index", "")), files);
		}
		catch (NumberFormatException ex) {
			throw ServerStartException.damaged(path, "is damaged: it does not describe a Raft log", ex);
		}
	}

	/** Replaces the file, which is on disk when this returns. */
	void write(LogFolder folder) throws IOException {
		StringJoiner parts = new StringJoiner(",");
		for (Part file : this.files) {
			parts.add(file.number + ":" + file.end);
		}
		Map<String, String> properties = new LinkedHashMap<>();
		properties.put("server-id", Integer.toString(this.serverId));
		properties.put("first-index", Long.toString(this.firstIndex));
		properties.put("files", parts.toString());
		byte[] content = CheckedProperties.encode(properties);
		folder.delete(NEW);
		try (LogFolder.Handle file = folder.create(NEW)) {
			file.write(0, content, content.length);
			file.fsync();
		}
		folder.rename(NEW, NAME);
		folder.fsync();
	}

	/**
	 * A log file.
	 *
	 * @param end up to where its frames are on disk. Only in the last file, frames after
	 * that count too
	 */
	record Part(long number, long end) {
	}

}
