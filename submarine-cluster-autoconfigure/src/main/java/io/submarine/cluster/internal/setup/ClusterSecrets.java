package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.RetryingFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Supplies the shared secrets of a cluster, which come from the configuration properties
 * and from an optional file. Every secret must follow the {@link SecretFormat}. The file
 * is reread when a connection is opened, at most once per second. If the file becomes
 * unreadable or invalid, the previously loaded secrets remain in use. This class is
 * thread-safe.
 */
final class ClusterSecrets implements Supplier<List<String>> {

	static final int MAX_COUNT = 8;

	private static final int MAX_FILE_BYTES = 16 * 1024;

	private static final String BYTE_ORDER_MARK = "\uFEFF";

	private static final Logger log = Loggers.get(ClusterSecrets.class);

	private static final long READ_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final String property;

	private final List<String> fixed;

	private final @Nullable Path file;

	private final LongSupplier clock;

	@GuardedBy("this")
	private List<String> current;

	@GuardedBy("this")
	private long readNanos;

	@GuardedBy("this")
	private @Nullable String lastProblem;

	/**
	 * Loads the secrets.
	 * @param property the name of the property that contains the fixed secrets
	 * @param clock supplies the monotonic time in nanoseconds
	 * @throws IllegalArgumentException if the secrets cannot be read or are invalid
	 */
	ClusterSecrets(String property, List<String> fixed, @Nullable Path file, LongSupplier clock) {
		this.property = property;
		this.fixed = List.copyOf(fixed);
		this.file = file;
		this.clock = clock;
		this.readNanos = clock.getAsLong();
		this.current = read();
		if (file != null) {
			log.info("Loaded the secret file {}. Number of shared secrets in use: {}", file, this.current.size());
		}
	}

	@Override
	public synchronized List<String> get() {
		long now = this.clock.getAsLong();
		if (this.file != null && now - this.readNanos >= READ_INTERVAL_NANOS) {
			this.readNanos = now;
			reload();
		}
		return this.current;
	}

	@GuardedBy("this")
	private void reload() {
		try {
			List<String> secrets = read();
			if (!secrets.equals(this.current) || this.lastProblem != null) {
				log.info("Reloaded the secret file {}. Number of shared secrets in use: {}", this.file, secrets.size());
			}
			this.current = secrets;
			this.lastProblem = null;
		}
		catch (IllegalArgumentException ex) {
			if (!String.valueOf(ex.getMessage()).equals(this.lastProblem)) {
				this.lastProblem = ex.getMessage();
				log.warn("Cannot reload the cluster's shared secrets. The previous secrets remain in use. Cause: {}",
						ex.getMessage());
			}
		}
	}

	private List<String> read() {
		Set<String> all = new LinkedHashSet<>();
		if (this.file != null) {
			List<String> lines = lines(this.file);
			for (int i = 0; i < lines.size(); i++) {
				String line = lines.get(i);
				if (!line.isEmpty() && !line.startsWith("#")) {
					all.add(checked(line, "Line %s of the secret file %s".formatted(i + 1, this.file)));
				}
			}
		}
		for (int i = 0; i < this.fixed.size(); i++) {
			// A comma at the end of the property leaves an empty element.
			if (this.fixed.get(i).isBlank()) {
				continue;
			}
			all.add(checked(this.fixed.get(i).strip(), (this.fixed.size() == 1) ? "The value of " + this.property
					: "Element %s of the list %s".formatted(i + 1, this.property)));
		}
		if (all.isEmpty() && this.file != null) {
			throw new IllegalArgumentException(
					"The secret file %s contains no secret. Empty lines and lines that start with '#' are ignored."
						.formatted(this.file));
		}
		if (all.isEmpty() || all.size() > MAX_COUNT) {
			throw new IllegalArgumentException(
					"%s secrets are configured, but between 1 and %s are required.".formatted(all.size(), MAX_COUNT));
		}
		return List.copyOf(all);
	}

	private static String checked(String secret, String origin) {
		String problem = SecretFormat.problem(secret);
		if (problem != null) {
			throw new IllegalArgumentException("%s %s.".formatted(origin, problem));
		}
		return secret;
	}

	/**
	 * Returns the stripped lines of the file. Some editors start a file with a byte order
	 * mark, which would otherwise hide the '#' of a comment or become part of a secret.
	 */
	static List<String> lines(Path file) {
		byte[] content;
		try (InputStream in = RetryingFiles.newInputStream(file)) {
			content = in.readNBytes(MAX_FILE_BYTES + 1);
		}
		catch (IOException ex) {
			throw new IllegalArgumentException("The secret file %s cannot be read (%s).".formatted(file,
					Files.isDirectory(file) ? "it is a directory" : ex.getClass().getSimpleName()));
		}
		if (content.length > MAX_FILE_BYTES) {
			throw new IllegalArgumentException(
					"The secret file %s is larger than the limit of %s bytes.".formatted(file, MAX_FILE_BYTES));
		}
		String text = new String(content, StandardCharsets.UTF_8);
		if (text.indexOf('\0') >= 0) {
			throw new IllegalArgumentException(
					"The secret file %s is binary or encoded in UTF-16, but it must be UTF-8 text.".formatted(file));
		}
		return text.replace(BYTE_ORDER_MARK, "").lines().map(String::strip).toList();
	}

}
