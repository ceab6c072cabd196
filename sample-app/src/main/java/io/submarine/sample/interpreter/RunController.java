package io.submarine.sample.interpreter;

import java.util.concurrent.Callable;

import io.submarine.cluster.Cluster;
import io.submarine.sample.note.Note;
import io.submarine.sample.note.Notes;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * REST controller that requests and cancels paragraph runs. The response contains the
 * current state of the note and does not wait for the run to finish.
 */
@RestController
@RequestMapping("/api/notes/{id}/run/{paragraphId}")
class RunController {

	private final ParagraphRuns runs;

	RunController(ParagraphRuns runs) {
		this.runs = runs;
	}

	@PostMapping
	@ResponseStatus(HttpStatus.ACCEPTED)
	Callable<Note> run(@PathVariable("id") String noteId, @PathVariable("paragraphId") String paragraphId,
			Cluster cluster) {
		return () -> {
			this.runs.run(cluster, noteId, paragraphId, null);
			return ParagraphRuns.readAfterChange(paragraphId, () -> new Notes(cluster.metadata()).get(noteId));
		};
	}

	@DeleteMapping
	@ResponseStatus(HttpStatus.ACCEPTED)
	Callable<Note> cancel(@PathVariable("id") String noteId, @PathVariable("paragraphId") String paragraphId,
			Cluster cluster) {
		return () -> {
			this.runs.cancel(cluster, noteId, paragraphId);
			return ParagraphRuns.readAfterChange(paragraphId, () -> new Notes(cluster.metadata()).get(noteId));
		};
	}

}
