package io.submarine.sample.notebook;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.ToIntFunction;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.cluster.workbench.NoteEventType;
import io.submarine.sample.interpreter.ParagraphRuns;
import io.submarine.sample.note.Note;
import io.submarine.sample.note.NoteChange;
import io.submarine.sample.note.NoteDraft;
import io.submarine.sample.note.NotePart;
import io.submarine.sample.note.Notes;
import io.submarine.sample.note.Paragraphs;
import io.submarine.sample.web.BadRequestException;
import io.submarine.sample.web.Consistency;
import org.jspecify.annotations.Nullable;

/**
 * Maps the operation names that a browser can send in the {@code op} field to their
 * implementations.
 */
final class NotebookOperations {

	private final Map<String, Function<NotebookRequest, Object>> byName = new LinkedHashMap<>();

	private final Notes notes;

	NotebookOperations(Cluster cluster, ParagraphRuns runs, FolderChanges folders) {
		this.notes = new Notes(cluster.metadata());
		this.byName.put("LIST_NOTES", (request) -> this.notes.list(options(request)));
		this.byName.put("GET_NOTE", (request) -> {
			Note note = this.notes.get(request.requireNote(), options(request));
			return new NoteChanged(note.id(), note.revision(), note, null, null);
		});
		addNotes();
		addFolders(folders);
		addParagraphs();
		run(NoteEventType.RUN_PARAGRAPH,
				(request) -> runs.run(cluster, request.requireNote(), request.requireParagraph(), request.newId()));
		run(NoteEventType.CANCEL_PARAGRAPH,
				(request) -> runs.cancel(cluster, request.requireNote(), request.requireParagraph()));
	}

	private void addNotes() {
		change(NoteEventType.NEW_NOTE, (request) -> this.notes.create(request.newIdOrRandom(),
				new NoteDraft(request.name(), null, null), NoteEventType.NEW_NOTE));
		change(NoteEventType.CLONE_NOTE, (request) -> this.notes.create(request.newIdOrRandom(),
				this.notes.copyOf(request.requireNote(), request.name()), NoteEventType.CLONE_NOTE));
		change(NoteEventType.IMPORT_NOTE, (request) -> this.notes.create(request.newIdOrRandom(),
				NotebookRequest.require("note", request.note()), NoteEventType.IMPORT_NOTE));
		change(NoteEventType.NOTE_UPDATE, (request) -> this.notes.replace(request.requireNote(),
				NotebookRequest.require("note", request.note()), expected(request)));
		change(NoteEventType.RENAME_NOTE,
				(request) -> this.notes.rename(request.requireNote(), request.name(), request.previous()));
		change(NoteEventType.REMOVE_NOTE_TO_TRASH, (request) -> this.notes.moveToTrash(request.requireNote()));
		change(NoteEventType.RESTORE_NOTE, (request) -> this.notes.restore(request.requireNote()));
		change(NoteEventType.DEL_NOTE, (request) -> this.notes.delete(request.requireNote(), expected(request)));
	}

	private static @Nullable LongPredicate expected(NotebookRequest request) {
		Long revision = request.revision();
		return (revision != null) ? (present) -> present <= revision : null;
	}

	private void addFolders(FolderChanges folders) {
		many(NoteEventType.EMPTY_TRASH, (request) -> folders.emptyTrash(request.selection()));
		many(NoteEventType.REMOVE_FOLDER, (request) -> folders.delete(request.requireFolder(), request.selection()));
		many(NoteEventType.MOVE_FOLDER_TO_TRASH,
				(request) -> folders.moveToTrash(request.requireFolder(), request.selection()));
		many(NoteEventType.RESTORE_FOLDER, (request) -> folders.restore(request.requireFolder(), request.selection()));
		many(NoteEventType.FOLDER_RENAME,
				(request) -> folders.rename(request.requireFolder(), NotebookRequest.require("name", request.name()),
						request.selection(), !Boolean.FALSE.equals(request.merge())));
	}

	private void addParagraphs() {
		Paragraphs paragraphs = this.notes.paragraphs();
		paragraph(NoteEventType.INSERT_PARAGRAPH, (request) -> paragraphs.insert(request.requireNote(),
				request.paragraphId(), request::position, (request.text() != null) ? request.text() : ""));
		paragraph(NoteEventType.MOVE_PARAGRAPH, (request) -> paragraphs.move(request.requireNote(),
				request.requireParagraph(), NotebookRequest.require("index", request.index())));
		paragraph(NoteEventType.PARAGRAPH_REMOVE,
				(request) -> paragraphs.remove(request.requireNote(), request.requireParagraph(), request.revision()));
		paragraph(NoteEventType.COMMIT_PARAGRAPH,
				(request) -> paragraphs.edit(request.requireNote(), request.requireParagraph(),
						NotebookRequest.require("text", request.text()),
						NotebookRequest.require("revision", request.revision())));
		paragraph(NoteEventType.PARAGRAPH_CLEAR_OUTPUT,
				(request) -> paragraphs.clearOutput(request.requireNote(), request.requireParagraph()));
		change(NoteEventType.PARAGRAPH_CLEAR_ALL_OUTPUT, (request) -> paragraphs.clearAllOutput(request.requireNote()));
	}

	/**
	 * Executes the named operation and returns the data for the response.
	 */
	Object apply(String name, NotebookRequest request) {
		Function<NotebookRequest, Object> operation = this.byName.get(name);
		if (operation == null) {
			throw new BadRequestException("The operation '%s' is not supported. The supported operations are %s."
				.formatted(name, this.byName.keySet()), null);
		}
		return operation.apply(request);
	}

	private void change(NoteEventType type, Function<NotebookRequest, NoteChange> change) {
		this.byName.put(type.name(), (request) -> NoteChanged.read(this.notes, change.apply(request), null, null));
	}

	private void paragraph(NoteEventType type, Function<NotebookRequest, NoteChange> change) {
		this.byName.put(type.name(),
				(request) -> NoteChanged.read(this.notes, change.apply(request), request.paragraphId(), null));
	}

	private void many(NoteEventType type, ToIntFunction<NotebookRequest> change) {
		this.byName.put(type.name(), (request) -> Map.of("notes", change.applyAsInt(request)));
	}

	private void run(NoteEventType type, Consumer<NotebookRequest> action) {
		this.byName.put(type.name(), (request) -> {
			action.accept(request);
			try {
				NotePart note = this.notes.get(request.requireNote(), request.requireParagraph());
				return new NoteChanged(note.id(), note.revision(), note, request.paragraphId(), null);
			}
			catch (ReadFailedException ex) {
				throw new OutcomeUnknownException(
						"The request to run or cancel the paragraph was accepted, but the updated note could not be read",
						null, ex);
			}
		});
	}

	private static ReadOptions[] options(NotebookRequest request) {
		Consistency consistency = request.consistency();
		return ((consistency != null) ? consistency : Consistency.LINEARIZABLE).options();
	}

}
