package io.submarine.cluster.internal.event;

import io.submarine.cluster.event.ClusterEventType;

/**
 * An event for tests.
 *
 * @param id which note
 * @param type what happened to it
 */
@ClusterEventType("test.note")
record Note(String id, Type type) {

	Note(String id) {
		this(id, Type.NEW_NOTE);
	}

	/** The kinds of change to a note. */
	enum Type {

		NEW_NOTE, DEL_NOTE, RENAME_NOTE

	}

}
