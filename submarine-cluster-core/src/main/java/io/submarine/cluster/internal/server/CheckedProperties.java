package io.submarine.cluster.internal.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;

import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.RetryingFiles;

/**
 * Reads and writes text files of {@code name=value} lines. The last line holds a CRC32C
 * checksum of the preceding lines, so the file is human-readable and corruption can still
 * be detected.
 */
public final class CheckedProperties {

	private static final String CHECKSUM = "crc32c";

	private CheckedProperties() {
	}

	/**
	 * Atomically replaces the file with the given properties. The new content is durable
	 * when this method returns. Values must not contain line breaks.
	 */
	public static void write(Path file, Map<String, String> properties) throws IOException {
		DurableFile.write(file, encode(properties));
	}

	public static byte[] encode(Map<String, String> properties) {
		StringBuilder text = new StringBuilder();
		properties.forEach((name, value) -> text.append(name).append('=').append(value).append('\n'));
		String checksum = checksum(text.toString());
		text.append(CHECKSUM).append('=').append(checksum).append('\n');
		return text.toString().getBytes(StandardCharsets.UTF_8);
	}

	/**
	 * Reads the properties from a file and verifies the checksum.
	 * @throws ServerStartException if the file is missing, unreadable or corrupt
	 */
	public static Map<String, String> read(Path file) {
		try {
			return decode(file, RetryingFiles.readAllBytes(file));
		}
		catch (NoSuchFileException ex) {
			throw ServerStartException.corrupt(file, "is missing", ex);
		}
		catch (IOException ex) {
			throw ServerStartException.corrupt(file, "cannot be read: " + ex.getMessage(), ex);
		}
	}

	public static Map<String, String> decode(Path file, byte[] content) {
		// Bytes that are not valid UTF-8 change the text, and so fail the checksum.
		String text = new String(content, StandardCharsets.UTF_8);
		int last = text.lastIndexOf(CHECKSUM + "=");
		if (last < 0 || !text.substring(last).equals(CHECKSUM + "=" + checksum(text.substring(0, last)) + "\n")) {
			throw ServerStartException.corrupt(file, "is corrupt: the checksum does not match the content");
		}
		Map<String, String> properties = new LinkedHashMap<>();
		for (String line : text.substring(0, last).lines().toList()) {
			int equals = line.indexOf('=');
			if (equals > 0) {
				properties.put(line.substring(0, equals), line.substring(equals + 1));
			}
		}
		return properties;
	}

	private static String checksum(String text) {
		CRC32C crc = new CRC32C();
		crc.update(text.getBytes(StandardCharsets.UTF_8));
		return HexFormat.of().toHexDigits((int) crc.getValue());
	}

}
