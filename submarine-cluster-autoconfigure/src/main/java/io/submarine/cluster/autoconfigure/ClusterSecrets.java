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
 * The secrets of a cluster, from properties and from a file. The file is read when a
 * connection is opened, at most once a second. If it becomes unusable, its last secrets
 * remain valid. Thread-safe.
 */
final class ClusterSecrets implements Supplier<List<String>> {

	static final int MAX_COUNT = 8;

	private static final int MIN_LENGTH = 16;

	/** What is left if a shell or a template has not replaced it. */
	private static final Pattern VARIABLE = Pattern.compile("\\$\\{.+}|\\$\\(.+\\)|\\$[A-Z]+(_[A-Z0-9]+)+|\\{\\{.+}}");

	private static final Logger log = LoggerFactory.getLogger(ClusterSecrets.class);

	private static final long READ_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final List<String> fixed;

	private final @Nullable Path file;

	private List<String> present;

	private long readNanos = Clock.SYSTEM.nanoTime();

	private @Nullable String lastProblem;

	ClusterSecrets(List<String> fixed, @Nullable Path file) {
		this.fixed = List.copyOf(fixed);
		this.file = file;
		this.present = read();
	}

	@Override
	public synchronized List<String> get() {
		long now = Clock.SYSTEM.nanoTime();
		if (this.file != null && now - this.readNanos >= READ_INTERVAL_NANOS) {
			this.readNanos = now;
			try {
				this.present = read();
				this.lastProblem = null;
			}
			catch (IllegalArgumentException ex) {
				if (!String.valueOf(ex.getMessage()).equals(this.lastProblem)) {
					this.lastProblem = ex.getMessage();
					log.warn("The secrets remain unchanged: {}", ex.getMessage());
				}
			}
		}
		return this.present;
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
						"secret-file %s cannot be read (%s)".formatted(this.file, ex.getClass().getSimpleName()));
			}
		}
		all.addAll(this.fixed);
		if (all.isEmpty() || all.size() > MAX_COUNT) {
			throw new IllegalArgumentException(
					"there are %s secrets, must be 1 to %s".formatted(all.size(), MAX_COUNT));
		}
		if (all.stream().anyMatch((secret) -> secret.length() < MIN_LENGTH)) {
			throw new IllegalArgumentException(
					"a secret has fewer than %s characters and could be guessed".formatted(MIN_LENGTH));
		}
		if (all.stream().anyMatch((secret) -> VARIABLE.matcher(secret).matches())) {
			throw new IllegalArgumentException("a secret is the name of a variable instead of its value");
		}
		return List.copyOf(all);
	}

}
