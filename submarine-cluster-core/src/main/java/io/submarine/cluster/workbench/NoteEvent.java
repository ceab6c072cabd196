package io.submarine.cluster.workbench;

import java.util.List;

import io.submarine.cluster.event.ClusterEventType;
import org.jspecify.annotations.Nullable;

/**
 * A change of notes. The event does not contain the notes: a receiver can read them at
 * the revision of the event or later. Publish the event in the transaction that changes
 * the notes, so that both become visible together.
 *
 * <pre class="code">
 * events.publish(NoteEvent.of(NoteEventType.RENAME_NOTE, "7"));
 *
 * &#64;ClusterEventListener(condition = "#payload.type.name() == 'RENAME_NOTE'")
 * void renamed(NoteEvent event) { ... }
 * </pre>
 *
 * @param type the kind of change
 * @param noteIds the changed notes: one, or all changed notes of a folder; empty if the
 * change is not about notes
 * @param paragraphId the changed paragraph; null if it is not about one
 * @param subject the changed folder or interpreter setting; null if it is about neither
 */
@ClusterEventType(NoteEvent.TYPE)
public record NoteEvent(NoteEventType type, List<String> noteIds, @Nullable String paragraphId,
		@Nullable String subject) {

	/** The name of the event type. */
	public static final String TYPE = "cluster.note";

	public NoteEvent {
		noteIds = List.copyOf(noteIds);
	}

	/**
	 * Creates an event about a note.
	 * @param type the kind of change
	 * @param noteId the note
	 * @return the event
	 */
	public static NoteEvent of(NoteEventType type, String noteId) {
		return new NoteEvent(type, List.of(noteId), null, null);
	}

	/**
	 * Creates an event about a paragraph.
	 * @param type the kind of change
	 * @param noteId the note of the paragraph
	 * @param paragraphId the paragraph
	 * @return the event
	 */
	public static NoteEvent ofParagraph(NoteEventType type, String noteId, String paragraphId) {
		return new NoteEvent(type, List.of(noteId), paragraphId, null);
	}

	/**
	 * Creates an event about a folder.
	 * @param type the kind of change
	 * @param folder the name of the folder after the change
	 * @param noteIds the changed notes of the folder
	 * @return the event
	 */
	public static NoteEvent ofFolder(NoteEventType type, String folder, List<String> noteIds) {
		return new NoteEvent(type, noteIds, null, folder);
	}

}
