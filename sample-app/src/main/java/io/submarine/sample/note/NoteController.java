package io.submarine.sample.note;

import java.net.URI;
import java.util.List;
import java.util.concurrent.Callable;

import io.submarine.cluster.Cluster;
import io.submarine.sample.web.Consistency;
import io.submarine.sample.web.EntityTags;
import io.submarine.sample.web.JsonBody;
import io.submarine.sample.web.RawJson;

import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * REST controller for notes. The handler methods return a {@link Callable}, so blocking
 * calls to the cluster run on the application's task executor instead of a web server
 * thread.
 */
@RestController
@RequestMapping(NoteController.PATH)
class NoteController {

	static final String PATH = "/api/notes";

	@GetMapping
	Callable<List<NoteSummary>> list(Cluster cluster,
			@RequestParam(name = "consistency", defaultValue = "LINEARIZABLE") Consistency consistency) {
		return () -> new Notes(cluster.metadata()).list(consistency.options()).notes();
	}

	@PostMapping
	Callable<ResponseEntity<Note>> create(RawJson body, Cluster cluster) {
		NoteDraft draft = draft(body);
		return () -> {
			Notes notes = new Notes(cluster.metadata());
			Note note = notes.get(notes.create(draft));
			return ResponseEntity.created(URI.create(PATH + "/" + note.id())).eTag(etag(note)).body(note);
		};
	}

	@GetMapping("/{id}")
	Callable<ResponseEntity<Note>> get(@PathVariable("id") String id, Cluster cluster,
			@RequestParam(name = "consistency", defaultValue = "LINEARIZABLE") Consistency consistency) {
		return () -> answer(new Notes(cluster.metadata()).get(id, consistency.options()));
	}

	@PutMapping("/{id}")
	Callable<ResponseEntity<Note>> replace(RawJson body, @PathVariable("id") String id, Cluster cluster,
			@RequestHeader HttpHeaders headers) {
		NoteDraft draft = draft(body);
		EntityTags.reject(headers, HttpHeaders.IF_NONE_MATCH);
		EntityTags expected = EntityTags.of(headers, HttpHeaders.IF_MATCH);
		return () -> {
			Notes notes = new Notes(cluster.metadata());
			return answer(notes.get(notes.replace(id, draft, expected)));
		};
	}

	@DeleteMapping("/{id}")
	Callable<ResponseEntity<Void>> delete(@PathVariable("id") String id, Cluster cluster,
			@RequestParam(name = "trash", defaultValue = "false") boolean trash, @RequestHeader HttpHeaders headers) {
		EntityTags.reject(headers, HttpHeaders.IF_NONE_MATCH);
		EntityTags expected = EntityTags.of(headers, HttpHeaders.IF_MATCH);
		return () -> {
			Notes notes = new Notes(cluster.metadata());
			if (trash) {
				notes.replace(id, new NoteDraft(null, true, null), expected);
			}
			else {
				notes.delete(id, expected);
			}
			return ResponseEntity.noContent().build();
		};
	}

	private static NoteDraft draft(RawJson body) {
		JsonBody.checkArrays(body, NoteWrites.MAX_PARAGRAPHS, "paragraphs");
		return JsonBody.read(body, NoteDraft.class);
	}

	private static ResponseEntity<Note> answer(Note note) {
		return ResponseEntity.ok().eTag(etag(note)).body(note);
	}

	private static String etag(Note note) {
		return "\"" + note.revision() + "\"";
	}

}
