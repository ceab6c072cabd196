package io.submarine.cluster.internal.check;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.jspecify.annotations.Nullable;

/**
 * Reads facts about the Linux container in which this JVM runs. If a file cannot be read,
 * as on other operating systems, the methods report that there is no problem.
 *
 * @param root the root directory of the file system
 */
public record Container(Path root) {

	private static final Set<String> SHELLS = Set.of("sh", "ash", "bash", "dash", "ksh", "zsh");

	/**
	 * The bit for signal 15 in the signal masks of {@code /proc/PID/status}.
	 */
	private static final long SIGTERM = 1L << 14;

	/**
	 * Returns the name of the shell that runs as process 1 and has started this JVM,
	 * directly or through further shells. Returns {@code null} if there is no such shell,
	 * or if it handles SIGTERM and can therefore forward the signal.
	 */
	@Nullable String shellThatIgnoresSigterm() {
		String process = "self";
		String program = null;
		while (!process.equals("1")) {
			process = find("proc/" + process + "/status", "(?m)^PPid:\\s*(\\d+)", "0");
			program = find("proc/" + process + "/cmdline", "^(?:[^\\x00]*/)?([^\\x00/]+)", "");
			if (!SHELLS.contains(program)) {
				return null;
			}
		}
		long handled = Long.parseUnsignedLong(find("proc/1/status", "(?m)^SigCgt:\\s*(\\p{XDigit}{1,16})", "0"), 16);
		return ((handled & SIGTERM) == 0) ? program : null;
	}

	/**
	 * Returns whether the given absolute path is in the container's writable layer, which
	 * is discarded when the container restarts, and not on a volume.
	 */
	boolean isInWritableLayer(Path directory) {
		String type = "";
		int longest = -1;
		for (String line : read("proc/self/mounts").lines().toList()) {
			List<String> fields = List.of(line.split(" ", -1));
			String mountPoint = (fields.size() > 2) ? fields.get(1).replace("\\040", " ") : null;
			if (mountPoint != null && mountPoint.length() >= longest
					&& (directory + "/").startsWith(mountPoint.endsWith("/") ? mountPoint : mountPoint + "/")) {
				longest = mountPoint.length();
				type = fields.get(2);
			}
		}
		// A volume can be an overlay file system as well, if the node itself is a
		// container.
		return longest == 1 && type.equals("overlay");
	}

	private String find(String file, String pattern, String otherwise) {
		Matcher matcher = Pattern.compile(pattern).matcher(read(file));
		return matcher.find() ? matcher.group(1) : otherwise;
	}

	private String read(String file) {
		try {
			return new String(RetryingFiles.readAllBytes(this.root.resolve(file)), StandardCharsets.ISO_8859_1);
		}
		catch (IOException ex) {
			return "";
		}
	}

}
