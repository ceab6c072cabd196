package io.submarine.docs.data;

import java.util.List;
import java.util.Optional;

import io.submarine.cluster.metadata.ClusterMetadataTemplate;

import org.springframework.stereotype.Component;

@Component
class NoteStore {

	private final ClusterMetadataTemplate metadata;

	NoteStore(ClusterMetadataTemplate metadata) {
		this.metadata = metadata;
	}

	void save(long id, Note note) {
		this.metadata.put("notes/" + id, note);
	}

	Optional<Note> find(long id) {
		return this.metadata.get("notes/" + id, Note.class);
	}

	List<Note> findAll() {
		return this.metadata.list("notes/", Note.class).values();
	}

	boolean delete(long id) {
		return this.metadata.delete("notes/" + id);
	}

	record Note(String title, String text) {

	}

}
