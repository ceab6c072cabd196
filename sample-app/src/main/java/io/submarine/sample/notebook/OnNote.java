package io.submarine.sample.notebook;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.workbench.NoteEvent;

import org.springframework.core.annotation.AliasFor;

/**
 * Marks a method that is called whenever a note changes. This is an example of a composed
 * annotation that uses {@link ClusterEventListener} as a meta-annotation.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ClusterEventListener(NoteEvent.class)
@interface OnNote {

	/**
	 * Alias for {@link ClusterEventListener#id()}, which identifies the listener.
	 */
	@AliasFor(annotation = ClusterEventListener.class)
	String id() default "";

}
