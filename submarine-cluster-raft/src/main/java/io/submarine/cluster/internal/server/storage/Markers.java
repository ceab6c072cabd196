package io.submarine.cluster.internal.server.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.internal.support.file.DurableFile;
import io.submarine.cluster.internal.support.file.RetryingFiles;

/**
 * The files that prevent a server from using the data in its {@link DataDirectory} again.
 * This class is thread-safe.
 */
public final class Markers {

	private static final String DIVERGED = "diverged";

	private static final String REPLACED = "replaced";

	private final Path root;

	private volatile boolean replaced;

	Markers(Path root) {
		this.root = root;
	}

	void load(boolean hasData) {
		this.replaced = hasData && Files.exists(this.root.resolve(REPLACED));
	}

	void delete() throws IOException {
		RetryingFiles.deleteIfExists(this.root.resolve(REPLACED));
		RetryingFiles.deleteIfExists(this.root.resolve(DIVERGED));
	}

	/**
	 * Writes a marker file that records that the state of this server has diverged from
	 * the majority. The marker prevents the server from starting with this data again.
	 */
	public void markDiverged(String reason) throws IOException {
		DurableFile.write(this.root.resolve(DIVERGED),
				"The server does not start while this file exists. The file was written because %s.\n".formatted(reason)
					.getBytes(StandardCharsets.UTF_8));
	}

	void failIfDiverged() {
		Path file = this.root.resolve(DIVERGED);
		if (Files.exists(file)) {
			throw new ServerStartException(Problem.DIVERGED,
					"the marker file %s records that the state of this server differs from the state of the majority"
						.formatted(file));
		}
	}

	/**
	 * Returns whether the data in the directory is obsolete because the cluster was
	 * recovered on another server.
	 */
	public boolean isReplaced() {
		return this.replaced;
	}

	/**
	 * Marks the data as obsolete because the cluster was recovered on another server. The
	 * marker is a file, so it also applies to later startups at which the recovered
	 * cluster is unreachable.
	 */
	public void markReplaced() {
		this.replaced = true;
		Path file = this.root.resolve(REPLACED);
		try {
			if (!Files.exists(file)) {
				DurableFile.write(file,
						("The cluster was recovered without the data in the directory. The server does not use "
								+ "the data while this file exists.\n")
							.getBytes(StandardCharsets.UTF_8));
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
