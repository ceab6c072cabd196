package io.submarine.cluster.event;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a method for each event of a type.
 *
 * <pre class="code">
 * &#64;ClusterEventListener
 * void evict(CacheEvicted event) { ... }
 * </pre>
 *
 * <p>
 * The parameters select the events: the payload, the {@link ClusterEvent} around it, or
 * both. A {@code ClusterEvent<?>} selects all registered types, and a
 * {@code ClusterEvent<byte[]>} selects every event, as JSON. A method with a
 * {@link io.submarine.cluster.FeedGap} as its only parameter is called when other
 * listeners of the same bean have missed events that the cluster no longer keeps.
 * <p>
 * Each method has its own thread. It is called with one event at a time, in the order of
 * revisions, and may block. It receives each event at least once: after a crash, events
 * of the last second may be repeated with the same id. If the method throws, it is called
 * again. After the last attempt, the event is published as a {@link DeadLetter}.
 * <p>
 * The method may return a future or a reactive type such as {@code Mono}, or be a
 * suspending function of Kotlin. The listener subscribes, and waits for the end before
 * the next event; an error counts as a failed call. As with {@code @EventListener},
 * values that the method returns are published as application events, in this process
 * only.
 * <p>
 * Methods with the same id and an
 * {@link org.springframework.core.annotation.Order @Order} each receive every event one
 * after the other. Attributes of type String, except for the condition, may contain
 * placeholders. The annotation can be used on other annotations.
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented

public @interface ClusterEventListener {

	/**
	 * The classes of the payloads to receive.
	 * @return the classes; by default that of the parameter. Subclasses are included
	 */
	Class<?>[] value() default {};

	/**
	 * The name of the listener in the registry, metrics and logs. A server stores the
	 * listener's position under this name, and continues there after a restart.
	 * @return 1 to 100 letters, digits, {@code .}, {@code _} and {@code -}; by default
	 * made of the names of bean and method
	 */
	String id() default "";

	/**
	 * A SpEL expression that selects events. It can use {@code #payload}, the parameters
	 * by their names, the {@link ClusterEvent} as root object, {@code event} and
	 * {@code args} as with {@code @EventListener}, and beans as {@code @name}.
	 * @return the condition; by default all events are handled
	 */
	String condition() default "";

	/**
	 * Whether the listener receives events that this process published.
	 * @return false to ignore them
	 */
	boolean ownEvents() default true;

	/**
	 * Whether the listener starts with the application. If not, start it through the
	 * {@link ClusterEventListenerRegistry}.
	 * @return {@code true} (default) or {@code false}
	 */
	String autoStartup() default "";

	/**
	 * The cluster whose events to receive.
	 * @return its name; by default the primary cluster of the application
	 */
	String cluster() default "";

}
