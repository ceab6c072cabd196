package io.submarine.cluster.internal.state;

import java.io.IOException;

/**
 * Thrown when a snapshot must not be loaded because it is corrupt or incomplete, belongs
 * to another cluster, or was written by a newer release. The message has no subject, so
 * that callers can prepend the file name, as in
 * {@code snapshot /data/state is corrupt: ...}.
 */
public final class SnapshotFormatException extends IOException {

	private static final long serialVersionUID = 1L;

	private final boolean newer;

	SnapshotFormatException(String message) {
		this(message, false);
	}

	private SnapshotFormatException(String message, boolean newer) {
		super(message);
		this.newer = newer;
	}

	/**
	 * Returns whether the snapshot was written by a newer release, which is required to
	 * read it.
	 */
	public boolean isNewer() {
		return this.newer;
	}

	static SnapshotFormatException newer(String message) {
		return new SnapshotFormatException(message, true);
	}

	static SnapshotFormatException corrupt(String what) {
		return new SnapshotFormatException("is corrupt: " + what);
	}

}
