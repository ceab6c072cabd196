package io.submarine.sample.web;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Binds a handler method parameter to the entry key at the end of the request path. The
 * key can contain slashes, and percent-encoded characters are decoded.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
public @interface Key {

	/**
	 * The part of the request path that precedes the key.
	 * @return the path prefix, including its trailing slash
	 */
	String after();

}
