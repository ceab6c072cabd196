package io.submarine.cluster.workbench;

import java.util.List;

import io.submarine.cluster.event.ClusterEventType;
import org.jspecify.annotations.Nullable;

/**
 * A cluster event that announces a change to one or more notes. The event identifies the
 * notes but does not contain them. A receiver can read the notes from the key-value store
 * at the event's revision or later. Publish the event in the same transaction that
 * changes the notes, so that the event and the changes become visible together.
 * <p>
 * The following example publishes an event on its own and shows a listener for it:
 * <pre class="code">
 * events.publish(NoteEvent.of(NoteEventType.RENAME_NOTE, "7"));
 *
 * &#64;ClusterEventListener(condition = "#payload.type.name() == 'RENAME_NOTE'")
 * void renamed(NoteEvent event) { ... }
 * </pre>
 *
 * @param type the kind of change
 * @param noteIds the IDs of the affected notes, which are either a single note or all
 * changed notes of a folder. The list is empty if the change does not affect any notes
 * @param paragraphId the ID of the affected paragraph, or {@code null} if the change does
 * not concern a paragraph
 * @param subject the affected folder or interpreter setting, or {@code null} if the
 * change concerns neither
 */
@ClusterEventType(NoteEvent.TYPE)
public record NoteEvent(NoteEventType type, List<String> noteIds, @Nullable String paragraphId,
		@Nullable String subject) {

	/**
	 * The {@link ClusterEventType} name of this event.
	 */
	public static final String TYPE = "cluster.note";

	public NoteEvent {
		noteIds = List.copyOf(noteIds);
	}

	/**
	 * Creates an event for a change to a single note.
	 * @param type the kind of change
	 * @param noteId the ID of the note
	 * @return the new event
	 */
	public static NoteEvent of(NoteEventType type, String noteId) {
		return new NoteEvent(type, List.of(noteId), null, null);
	}

	/**
	 * Creates an event for a change to a paragraph.
	 * @param type the kind of change
	 * @param noteId the ID of the note that contains the paragraph
	 * @param paragraphId the ID of the paragraph
	 * @return the new event
	 */
	public static NoteEvent ofParagraph(NoteEventType type, String noteId, String paragraphId) {
		return new NoteEvent(type, List.of(noteId), paragraphId, null);
	}

	/**
	 * Creates an event for a change to a folder of notes.
	 * @param type the kind of change
	 * @param folder the name of the folder after the change
	 * @param noteIds the IDs of the notes in the folder that were changed
	 * @return the new event
	 */
	public static NoteEvent ofFolder(NoteEventType type, String folder, List<String> noteIds) {
		return new NoteEvent(type, noteIds, null, folder);
	}

}
