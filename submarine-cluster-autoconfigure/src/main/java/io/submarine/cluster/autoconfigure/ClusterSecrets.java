package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import io.submarine.cluster.internal.concurrent.Clock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the shared secrets of a cluster, which come from the configuration properties
 * and from an optional file. The file is reread when a connection is opened, at most once
 * per second. If the file becomes unreadable or invalid, the previously loaded secrets
 * remain in use. This class is thread-safe.
 */
final class ClusterSecrets implements Supplier<List<String>> {

	static final int MAX_COUNT = 8;

	private static final int MIN_LENGTH = 16;

	/**
	 * Matches a variable reference that a shell or template engine failed to substitute.
	 * Such a value must not be accepted as a secret because it is easy to guess.
	 */
	private static final Pattern VARIABLE = Pattern.compile("\\$\\{.+}|\\$\\(.+\\)|\\$[A-Z]+(_[A-Z0-9]+)+|\\{\\{.+}}");

	private static final Logger log = LoggerFactory.getLogger(ClusterSecrets.class);

	private static final long READ_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final List<String> fixed;

	private final @Nullable Path file;

	private List<String> current;

	private long readNanos = Clock.SYSTEM.nanoTime();

	private @Nullable String lastProblem;

	ClusterSecrets(List<String> fixed, @Nullable Path file) {
		this.fixed = List.copyOf(fixed);
		this.file = file;
		this.current = read();
	}

	@Override
	public synchronized List<String> get() {
		long now = Clock.SYSTEM.nanoTime();
		if (this.file != null && now - this.readNanos >= READ_INTERVAL_NANOS) {
			this.readNanos = now;
			try {
				this.current = read();
				this.lastProblem = null;
			}
			catch (IllegalArgumentException ex) {
				if (!String.valueOf(ex.getMessage()).equals(this.lastProblem)) {
					this.lastProblem = ex.getMessage();
					log.warn(
							"Cannot reload the cluster's shared secrets. The previous secrets remain in use. Cause: {}",
							ex.getMessage());
				}
			}
		}
		return this.current;
	}

	private List<String> read() {
		List<String> all = new ArrayList<>();
		if (this.file != null) {
			try {
				Files.readAllLines(this.file)
					.stream()
					.map(String::strip)
					.filter((line) -> !line.isEmpty())
					.forEach(all::add);
			}
			catch (IOException ex) {
				throw new IllegalArgumentException(
						"The secret file %s cannot be read (%s).".formatted(this.file, ex.getClass().getSimpleName()));
			}
		}
		all.addAll(this.fixed);
		if (all.isEmpty() || all.size() > MAX_COUNT) {
			throw new IllegalArgumentException(
					"%s secrets are configured, but between 1 and %s are required.".formatted(all.size(), MAX_COUNT));
		}
		if (all.stream().anyMatch((secret) -> secret.length() < MIN_LENGTH)) {
			throw new IllegalArgumentException(
					"A secret has fewer than %s characters and could be guessed.".formatted(MIN_LENGTH));
		}
		if (all.stream().anyMatch((secret) -> VARIABLE.matcher(secret).matches())) {
			throw new IllegalArgumentException(
					"A secret is an unresolved variable reference instead of the value of that variable.");
		}
		return List.copyOf(all);
	}

}
