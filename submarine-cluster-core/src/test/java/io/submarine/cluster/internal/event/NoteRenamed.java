package io.submarine.cluster.internal.event;

import io.submarine.cluster.event.ClusterEventType;

/** An event for tests. */
@ClusterEventType("note.renamed")
record NoteRenamed(String noteId, String name) {

}
