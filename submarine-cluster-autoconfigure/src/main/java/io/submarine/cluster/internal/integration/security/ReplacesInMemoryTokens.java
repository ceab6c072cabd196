package io.submarine.cluster.internal.integration.security;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;

/**
 * Applies a configuration class only if the application leaves its OAuth2 tokens to the
 * in-memory defaults of Spring Boot, and then removes Spring Boot's repository, which the
 * class replaces.
 * <p>
 * A replacement normally runs before the default. Ours depends on the session store,
 * however, and would force Spring Boot to configure its session stores and their
 * databases earlier than it does without the starter.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Conditional(InMemoryTokens.class)
@Import(InMemoryTokens.class)
@interface ReplacesInMemoryTokens {

	/** The type of the authorized client service. */
	Class<?> service();

	/** The type of the authorized client repository. */
	Class<?> repository();

}
