package io.submarine.cluster.internal.server.storage;

import io.submarine.cluster.internal.server.CheckedProperties;
import io.submarine.cluster.internal.server.ServerStartException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The control file, which lists the files that make up the Raft log. It is replaced
 * atomically, so a change to the set of log files takes effect either completely or not
 * at all.
 *
 * @param serverId the ID of the server that owns the log
 * @param firstIndex the index of the first log entry or, if the log is empty, of the next
 * entry to be appended
 * @param files the log files in order; never empty
 */
record LogControl(int serverId, long firstIndex, List<Part> files) {

	static final String NAME = "control";

	static final String NEW = "control.new";

	static LogControl read(LogDirectory folder) throws IOException {
		Path path = folder.path(NAME);
		byte[] content;
		try (LogDirectory.Handle file = folder.open(NAME)) {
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
			throw ServerStartException.corrupt(path, "is corrupt: the content is not a valid description of a Raft log",
					ex);
		}
	}

	/**
	 * Atomically replaces the control file. The new content is durable when this method
	 * returns.
	 */
	void write(LogDirectory folder) throws IOException {
		Map<String, String> properties = new LinkedHashMap<>();
		properties.put("server-id", Integer.toString(this.serverId));
		properties.put("first-index", Long.toString(this.firstIndex));
		properties.put("files",
				this.files.stream().map((file) -> file.number + ":" + file.end).collect(Collectors.joining(",")));
		byte[] content = CheckedProperties.encode(properties);
		folder.delete(NEW);
		try (LogDirectory.Handle file = folder.create(NEW)) {
			file.write(0, content, content.length);
			file.fsync();
		}
		folder.rename(NEW, NAME);
		folder.fsync();
	}

	/**
	 * A log file as listed in the control file.
	 *
	 * @param end the offset up to which the file's frames are known to be durable. Frames
	 * beyond this offset are part of the log only in the last file
	 */
	record Part(long number, long end) {
	}

}
