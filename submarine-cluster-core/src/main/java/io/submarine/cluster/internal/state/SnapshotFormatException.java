package io.submarine.cluster.internal.state;

import java.io.IOException;

/**
 * A snapshot that must not be loaded: it is damaged or incomplete, belongs to another
 * cluster, or was written by a newer release. The message says which, and follows the
 * name of the file, as in {@code snapshot /data/state is damaged: ...}.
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

	/** Whether a newer release wrote the snapshot, and can read it. */
	public boolean isNewer() {
		return this.newer;
	}

	static SnapshotFormatException newer(String message) {
		return new SnapshotFormatException(message, true);
	}

	static SnapshotFormatException damaged(String what) {
		return new SnapshotFormatException("is damaged: " + what);
	}

}
