package io.submarine.sample.notebook;

import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.sample.note.Folders;

/**
 * Changes one folder at a time in the whole cluster. A large folder takes several
 * transactions, so two users who rename it at once would each get a part of its notes.
 * There is one lock for all folders, because they contain each other.
 */
class FolderChanges {

	private static final String LOCK = "folders";

	private final Folders folders;

	FolderChanges(Folders folders) {
		this.folders = folders;
	}

	@ClusterLocked(name = LOCK)
	int rename(String folder, String name) {
		return this.folders.rename(folder, name);
	}

	@ClusterLocked(name = LOCK)
	int moveToTrash(String folder) {
		return this.folders.moveToTrash(folder);
	}

	@ClusterLocked(name = LOCK)
	int restore(String folder) {
		return this.folders.restore(folder);
	}

	@ClusterLocked(name = LOCK)
	int delete(String folder) {
		return this.folders.delete(folder);
	}

	@ClusterLocked(name = LOCK)
	int emptyTrash() {
		return this.folders.emptyTrash();
	}

}
