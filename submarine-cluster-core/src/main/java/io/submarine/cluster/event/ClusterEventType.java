package io.submarine.cluster.event;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a class as an event. Only instances of annotated classes and of their
 * subclasses can be published and received. The name of the type is sent instead of the
 * class name, so that an event can never instantiate another class. A subclass needs
 * {@code @JsonTypeInfo} on the annotated class: an event that would not be read back as
 * it is, is not published.
 * <p>
 * Annotated classes in the packages of the application are found at its start. Others are
 * registered when a listener or a publisher uses them.
 *
 * <pre class="code">
 * &#64;ClusterEventType("cache.evicted")
 * record CacheEvicted(String cache, String key) {}
 * </pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ClusterEventType {

	/**
	 * The name of the type, unique in the cluster. Keep it when the class is renamed or
	 * moved: members may still have to read events with the old name.
	 * @return at most 128 characters: words of lower-case letters and digits, joined by
	 * {@code .} or {@code -}
	 */
	String value();

}
