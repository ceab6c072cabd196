package io.submarine.sample.notebook;

import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.sample.note.Folders;
import io.submarine.sample.note.Selection;

/**
 * Serializes folder operations across the cluster with a distributed lock. Changing a
 * large folder takes several transactions. Without the lock, two users who renamed the
 * same folder concurrently could each move some of its notes. A single lock covers all
 * folders, because folders can be nested.
 */
class FolderChanges {

	private static final String LOCK = "folders";

	private final Folders folders;

	FolderChanges(Folders folders) {
		this.folders = folders;
	}

	@ClusterLocked(name = LOCK)
	int rename(String folder, String name, Selection selection, boolean merge) {
		return this.folders.rename(folder, name, selection, merge);
	}

	@ClusterLocked(name = LOCK)
	int moveToTrash(String folder, Selection selection) {
		return this.folders.moveToTrash(folder, selection);
	}

	@ClusterLocked(name = LOCK)
	int restore(String folder, Selection selection) {
		return this.folders.restore(folder, selection);
	}

	@ClusterLocked(name = LOCK)
	int delete(String folder, Selection selection) {
		return this.folders.delete(folder, selection);
	}

	@ClusterLocked(name = LOCK)
	int emptyTrash(Selection selection) {
		return this.folders.emptyTrash(selection);
	}

}
