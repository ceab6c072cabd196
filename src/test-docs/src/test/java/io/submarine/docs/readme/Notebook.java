package io.submarine.docs.readme;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.workbench.NoteEvent;
import io.submarine.cluster.workbench.NoteEventType;

/**
 * A bean with the README's examples of shared data and events.
 */
class Notebook {

	private final Map<String, Note> cache = new ConcurrentHashMap<>();

	private final ClusterMetadataTemplate metadata;

	Notebook(ClusterMetadataTemplate metadata) {
		this.metadata = metadata;
	}

	/**
	 * Stores and caches a note, and returns the number of visits on all instances.
	 */
	long visit() {
		this.metadata.put("notes/7", new Note("Shopping", "milk"));
		Note note = this.metadata.get("notes/7", Note.class).orElseThrow();
		long visits = this.metadata.increment("visits");
		this.cache.put("7", note);
		return visits;
	}

	void delete(String id) {
		NoteEvent event = NoteEvent.of(NoteEventType.DEL_NOTE, id);
		this.metadata.commit(Transaction.create().thenDelete("notes/" + id).thenPublish(event));
	}

	@ClusterEventListener
	void onNoteEvent(NoteEvent event) {
		event.noteIds().forEach(this.cache::remove);
	}

	Map<String, Note> cache() {
		return this.cache;
	}

	record Note(String title, String text) {

	}

}
