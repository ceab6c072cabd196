package io.submarine.cluster.internal.event;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import io.submarine.cluster.event.ClusterEventListener;

import org.springframework.core.annotation.AliasFor;

/**
 * A composed listener annotation that matches only new notes, such as an application
 * might define.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ClusterEventListener(value = Note.class, condition = "#payload.type.name() == 'NEW_NOTE'")
@interface OnNewNote {

	@AliasFor(annotation = ClusterEventListener.class)
	boolean ownEvents() default true;

}
