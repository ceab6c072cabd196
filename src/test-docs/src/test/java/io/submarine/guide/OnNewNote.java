package io.submarine.guide;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.workbench.NoteEvent;

/**
 * A custom composed listener annotation. The annotated method is called for new notes.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
// @formatter:off
@ClusterEventListener(value = NoteEvent.class, condition = "#payload.type.name() == 'NEW_NOTE'")
public @interface OnNewNote { }
// @formatter:on
