package io.submarine.sample;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.workbench.NoteEvent;
import io.submarine.cluster.workbench.NoteEventType;
import io.submarine.sample.EventReader.Event;
import io.submarine.sample.note.Note;
import io.submarine.sample.note.NoteChange;
import io.submarine.sample.note.NoteDraft;
import io.submarine.sample.note.Notes;
import io.submarine.sample.note.Selection;
import io.submarine.sample.note.ParagraphStatus;
import io.submarine.sample.note.RunStep;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies that every change to a note is published as a cluster event. */
@ExtendWith(SharedSampleServer.class)
class NoteEventsTests {

	private final SampleServer server;

	private final Notes notes;

	private final String folder = "f" + UUID.randomUUID();

	NoteEventsTests(SampleServer server) {
		this.server = server;
		this.notes = server.notes();
	}

	@Test
	void eachChangeOfANoteIsPublishedWithItsRevision() throws Exception {
		try (EventReader events = EventReader.open(this.server, "/api/events")) {
			List<NoteChange> changes = new ArrayList<>();
			List<NoteEvent> told = new ArrayList<>();
			NoteChange created = this.notes.create(new NoteDraft(this.folder + "/a", null, null));
			String id = created.noteId();
			changes.add(created);
			told.add(NoteEvent.of(NoteEventType.NEW_NOTE, id));
			changes.add(this.notes.rename(id, this.folder + "/b", null));
			told.add(NoteEvent.of(NoteEventType.RENAME_NOTE, id));
			changes.add(this.notes.paragraphs().insert(id, "p", (_) -> 0, "1"));
			told.add(NoteEvent.ofParagraph(NoteEventType.INSERT_PARAGRAPH, id, "p"));
			changes.add(this.notes.paragraphs().edit(id, "p", "2", Long.MAX_VALUE));
			told.add(NoteEvent.ofParagraph(NoteEventType.COMMIT_PARAGRAPH, id, "p"));
			changes.add(this.notes.runSteps()
				.take(id, "p",
						(paragraph) -> Optional.of(new RunStep(NoteEventType.PARAGRAPH_UPDATE_OUTPUT,
								ParagraphStatus.FINISHED, "2", Transaction.create())))
				.orElseThrow());
			told.add(NoteEvent.ofParagraph(NoteEventType.PARAGRAPH_UPDATE_OUTPUT, id, "p"));
			changes.add(this.notes.paragraphs().move(id, "p", 1));
			told.add(NoteEvent.ofParagraph(NoteEventType.MOVE_PARAGRAPH, id, "p"));
			changes.add(this.notes.paragraphs().clearOutput(id, "p"));
			told.add(NoteEvent.ofParagraph(NoteEventType.PARAGRAPH_CLEAR_OUTPUT, id, "p"));
			changes.add(this.notes.paragraphs().remove(id, "p", null));
			told.add(NoteEvent.ofParagraph(NoteEventType.PARAGRAPH_REMOVE, id, "p"));
			changes.add(this.notes.moveToTrash(id));
			told.add(NoteEvent.of(NoteEventType.REMOVE_NOTE_TO_TRASH, id));
			changes.add(this.notes.restore(id));
			told.add(NoteEvent.of(NoteEventType.RESTORE_NOTE, id));
			changes.add(this.notes.delete(id, null));
			told.add(NoteEvent.of(NoteEventType.DEL_NOTE, id));
			for (int i = 0; i < told.size(); i++) {
				Event event = events.next();
				assertThat(payload(event)).isEqualTo(told.get(i));
				assertThat(event.id()).as("%s", told.get(i)).isEqualTo(Long.toString(changes.get(i).revision()));
			}
		}
	}

	@Test
	void folderRenamePublishesOneEventListingAllAffectedNotes() throws Exception {
		try (EventReader events = EventReader.open(this.server, "/api/events")) {
			String first = this.notes.create(new NoteDraft(this.folder + "/a", null, null)).noteId();
			String second = this.notes
				.create("b" + this.folder, new NoteDraft(this.folder + "/b", null, null), NoteEventType.IMPORT_NOTE)
				.noteId();
			assertThat(payload(events.next()).type()).isEqualTo(NoteEventType.NEW_NOTE);
			assertThat(payload(events.next())).isEqualTo(NoteEvent.of(NoteEventType.IMPORT_NOTE, second));
			this.notes.folders().rename(this.folder, this.folder + "2", Selection.ALL, true);
			NoteEvent renamed = payload(events.next());
			assertThat(renamed.type()).isEqualTo(NoteEventType.FOLDER_RENAME);
			assertThat(renamed.subject()).isEqualTo(this.folder + "2");
			assertThat(renamed.noteIds()).containsExactlyInAnyOrder(first, second);
		}
	}

	@Test
	void eachRestOperationPublishesTheMatchingEventType() throws Exception {
		NoteChange created = this.notes.create(new NoteDraft(this.folder + "/a", null, null));
		Note note = this.notes.get(created.noteId());
		String path = "/api/notes/" + note.id();
		try (EventReader events = EventReader.open(this.server, "/api/events")) {
			this.server.delete(path + "?trash=true");
			this.server.put(path, "{\"trashed\":false}");
			this.server.put(path, "{\"name\":\"%s/b\"}".formatted(this.folder));
			this.server.put(path, "{\"paragraphs\":[]}");
			this.server.delete(path);
			for (NoteEventType type : List.of(NoteEventType.REMOVE_NOTE_TO_TRASH, NoteEventType.RESTORE_NOTE,
					NoteEventType.RENAME_NOTE, NoteEventType.NOTE_UPDATE, NoteEventType.DEL_NOTE)) {
				assertThat(payload(events.next())).isEqualTo(NoteEvent.of(type, note.id()));
			}
		}
	}

	private static NoteEvent payload(Event event) {
		assertThat(event.data().get("type").asString()).isEqualTo(NoteEvent.TYPE);
		return JsonMapper.shared().treeToValue(event.data().get("payload"), NoteEvent.class);
	}

}
