package io.submarine.cluster.session;

import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;

/**
 * A Spring Session repository that stores the sessions of a servlet application in the
 * cluster. It is auto-configured if {@code spring-boot-session} is on the class path and
 * the application has no other {@link SessionRepository}.
 * <p>
 * The bean is thread-safe. Its methods block, and each access to the cluster waits for up
 * to 30 seconds, or for {@code submarine.cluster.operation-timeout} if that is longer.
 * They do not take part in database transactions. A {@code null} session ID, index name
 * or user name matches no session.
 * <p>
 * If the cluster fails, a method throws a {@link SessionUnavailableException}, whose
 * cause tells you whether a change may have been applied. The current HTTP request then
 * receives status 503 even if you catch the exception, unless its response has been
 * committed.
 * <p>
 * A request's changes are discarded if its session was deleted, or has changed its ID or
 * user, in the meantime. Only a login still succeeds, because it creates a new session. A
 * logout also ends a session whose ID a parallel request has changed, but deleting
 * another request's session by its former ID has no effect.
 * <p>
 * A save that adds data is rejected above 75% of the quota if the account's sessions
 * exceed 128 KB, or if it is a login to an application that holds more than an equal part
 * of that space. Other logins are rejected above 87.5%, and other changes above 93.75%.
 * An account that holds more than an eighth of the quota loses its oldest sessions when
 * the space is needed. A search by user name deletes that user's replaced sessions,
 * except for the latest ten.
 * <p>
 * The following behavior differs from Spring Session JDBC:
 * <ul>
 * <li>A slow request does not undo a parallel change of the timeout, the user, the ID, or
 * an attribute that it puts back unchanged.</li>
 * <li>A search by user name is case-sensitive, and omits expired sessions.</li>
 * <li>The stored time of the last access can lag by up to a minute, so
 * {@code maximumSessions} may not end the least recently used session.</li>
 * <li>A timeout of zero in a property or an {@code HttpSession} disables the expiry, so
 * the session lasts for ten years without a request. For a session that you have looked
 * up here, zero means immediate expiry, as with JDBC.</li>
 * <li>A changed session-scoped bean is saved before the response is sent, even during
 * asynchronous processing.</li>
 * <li>With the flush mode {@code immediate}, a new session is stored at its first change
 * instead of its creation.</li>
 * <li>In a servlet request, {@code findById} returns the request's own session, including
 * its unsaved changes.</li>
 * <li>A logout also deletes a session without a timeout, which JDBC keeps.</li>
 * </ul>
 * As in Spring Session JDBC 4.1, the JDBC save mode {@code always} behaves like
 * {@code on-set-attribute}, and {@code on-get-attribute} also saves a temporary change to
 * the security context.
 * <p>
 * Applications must not implement this interface, because it can gain methods.
 */
public interface ClusterSessionRepository extends FindByIndexNameSessionRepository<Session> {

	/**
	 * Creates a session with the configured timeout. The session is not stored until you
	 * save it or, with the flush mode {@code IMMEDIATE}, change it.
	 * @return the new session
	 */
	@Override
	Session createSession();

	/**
	 * Saves the changes to a session. By default, this includes the changes inside the
	 * application's attributes that you have read since the previous save. Concurrent
	 * changes to other attributes are preserved. If only the time of the last access has
	 * changed, this method returns immediately, and the session is renewed in the
	 * background when that is due. A session that has been deleted or has expired is not
	 * restored.
	 * @param session a session that this repository has created or loaded
	 * @throws IllegalArgumentException if the session comes from another kind of
	 * repository, is too large, or has an attribute that cannot be serialized and read
	 * again. Nothing was saved
	 * @throws SessionUnavailableException if the cluster is unavailable or the quota has
	 * no room for the session
	 */
	@Override
	void save(Session session);

	/**
	 * Loads a session. The result contains all completed changes, unless you have allowed
	 * outdated reads during an outage with
	 * {@code submarine.cluster.sessions.max-staleness}. The session of the current HTTP
	 * request is loaded only once, and further calls on the request's thread return the
	 * same object. Reading an application's attribute that cannot be deserialized throws
	 * an {@link IllegalStateException}. If no instance has read that attribute within ten
	 * minutes and this instance cannot read it either, this method deletes the session.
	 * Unreadable attributes of Spring Security and Spring's web frameworks have the value
	 * {@code null}, so an unreadable login counts as no login.
	 * @param id the session ID
	 * @return the session, or {@code null} if it does not exist or has ended
	 * @throws SessionUnavailableException if the cluster is unavailable
	 */
	@Override
	@Nullable Session findById(@Nullable String id);

	/**
	 * Deletes a session, if it exists, and publishes a {@code SessionDeletedEvent} on
	 * every instance.
	 * @param id the session ID
	 * @throws SessionUnavailableException if the cluster is unavailable
	 */
	@Override
	void deleteById(@Nullable String id);

	/**
	 * Loads all sessions of a user. This method requires a quorum.
	 * @param indexName {@link #PRINCIPAL_NAME_INDEX_NAME}. All other indexes are empty
	 * @param indexValue the name of the user
	 * @return the sessions by their IDs
	 * @throws SessionUnavailableException if the cluster is unavailable
	 */
	@Override
	Map<String, Session> findByIndexNameAndIndexValue(@Nullable String indexName, @Nullable String indexValue);

}
