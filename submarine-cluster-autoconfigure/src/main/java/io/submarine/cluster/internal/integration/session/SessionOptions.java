package io.submarine.cluster.internal.integration.session;

import org.jspecify.annotations.Nullable;

import org.springframework.session.FlushMode;
import org.springframework.session.IndexResolver;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;

/**
 * The options that an application can keep from another Spring Session store.
 *
 * @param saveMode determines which attributes are saved, or {@code null} to save every
 * attribute of the application that has changed, as a servlet container keeps it
 * @param flushMode determines when the session of a servlet application is saved
 * @param indexResolver the application's rule for finding the user name, if it has one
 */
record SessionOptions(@Nullable SaveMode saveMode, FlushMode flushMode,
		@Nullable IndexResolver<Session> indexResolver) {

	static final SessionOptions DEFAULTS = new SessionOptions(null, FlushMode.ON_SAVE, null);

}
