package io.submarine.cluster.event;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a class as a cluster event type. Only objects of annotated classes and their
 * subclasses can be published and received. The type name is sent instead of the class
 * name, so an incoming event can never cause an arbitrary class to be instantiated. To
 * publish subclasses, add {@code @JsonTypeInfo} to the annotated class. The publisher
 * rejects any event that would not survive a JSON round trip unchanged.
 * <p>
 * Annotated classes in the application's packages are detected at startup. Other
 * annotated classes are registered when a listener or a publisher first uses them.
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
	 * The name of the event type, which must be unique in the cluster. Keep the name when
	 * you rename or move the class, because instances may still need to read events that
	 * were published under that name.
	 * @return a name of at most 128 characters, consisting of words of lowercase letters
	 * and digits that are separated by {@code .} or {@code -}
	 */
	String value();

}
