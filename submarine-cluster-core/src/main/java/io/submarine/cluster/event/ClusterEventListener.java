package io.submarine.cluster.event;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a bean method as a listener for cluster events. <pre class="code">
 * &#64;ClusterEventListener
 * void evict(CacheEvicted event) { ... }
 * </pre>
 * <p>
 * The parameter types determine which events the method receives. The method can declare
 * the payload, the {@link ClusterEvent} that wraps the payload, or both. A
 * {@code ClusterEvent<?>} parameter receives events of all registered types, and a
 * {@code ClusterEvent<byte[]>} parameter receives events of any type as raw JSON. A
 * method whose only parameter is a {@link io.submarine.cluster.FeedGap} is called when
 * another listener method of the same bean has missed events, for example because the
 * cluster no longer retains them, or because it could not deserialize or handle one.
 * <p>
 * Each listener method runs on a dedicated thread and may block. The thread is virtual if
 * {@code spring.threads.virtual.enabled} is set. A listener receives one event at a time,
 * in revision order. Delivery is at least once: after a crash, the events handled during
 * the last second may be redelivered with the same IDs. If the method throws an
 * exception, the call is retried. If the last attempt also fails, the event is published
 * as a {@link DeadLetter}. A listener that has no saved position and starts automatically
 * receives the events since the application began to create its beans.
 * <p>
 * The method can return a future or a reactive type such as {@code Mono}, or it can be a
 * Kotlin suspending function. The library subscribes to the result and waits for it to
 * complete before delivering the next event. An error result is treated as a failed call.
 * As with {@code @EventListener}, any values that the method returns are published as
 * Spring application events, on this instance only.
 * <p>
 * Methods that have the same {@link #id()} and are annotated with
 * {@link org.springframework.core.annotation.Order @Order} share one listener, which
 * passes each event to those methods in order. A retry starts with the method that
 * failed. All string attributes except {@link #condition()} can contain property
 * placeholders. You can also use this annotation as a meta-annotation.
 * <p>
 * The bean can be lazy or have a custom scope, but it cannot have request or session
 * scope. Listeners also work with Spring's ahead-of-time processing.
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface ClusterEventListener {

	/**
	 * The payload classes that the listener receives, including their subclasses.
	 * @return the payload classes. By default, the class is derived from the method's
	 * parameter type.
	 */
	Class<?>[] value() default {};

	/**
	 * The ID that identifies the listener in the {@link ClusterEventListenerRegistry}, in
	 * metrics and in logs. A server saves the listener's position in the event stream
	 * under this ID, and resumes from that position after a restart.
	 * @return 1 to 100 characters from letters, digits, {@code .}, {@code _} and
	 * {@code -}, starting with a letter or digit. By default, the ID is derived from the
	 * bean name and the method name.
	 */
	String id() default "";

	/**
	 * A SpEL expression that an event must satisfy to be passed to the method. The root
	 * object is the {@link ClusterEvent}. The expression can refer to {@code #payload},
	 * to method parameters by name, to {@code event} and {@code args} as in
	 * {@code @EventListener}, and to beans as {@code @name}.
	 * @return the condition. By default, all events are handled.
	 */
	String condition() default "";

	/**
	 * Whether the listener receives events that were published by this instance.
	 * @return {@code true} (the default) to receive such events, or {@code false} to
	 * ignore them
	 */
	boolean ownEvents() default true;

	/**
	 * Whether the listener starts automatically with the application. If it does not, you
	 * can start it through the {@link ClusterEventListenerRegistry}.
	 * @return {@code true} (the default) or {@code false}
	 */
	String autoStartup() default "";

	/**
	 * The cluster from which the listener receives events.
	 * @return the name of the cluster. By default, the application's primary cluster is
	 * used.
	 */
	String cluster() default "";

}
