package io.submarine.cluster.session;

import org.springframework.session.ReactiveFindByIndexNameSessionRepository;
import org.springframework.session.ReactiveSessionRepository;
import org.springframework.session.Session;

/**
 * A Spring Session repository that stores the sessions of a WebFlux application in the
 * cluster. It is auto-configured if {@code spring-boot-session} is on the class path and
 * the application has neither another {@link ReactiveSessionRepository} nor its own
 * {@code WebSessionManager}.
 * <p>
 * Each method has the guarantees of its counterpart in {@link ClusterSessionRepository},
 * and signals the same exceptions as errors. Every call of {@link #findById} returns a
 * separate copy of the session.
 * <p>
 * The bean is thread-safe and never blocks. An operation starts on subscription, and
 * continues if the subscription is cancelled. Results are emitted on Reactor's bounded
 * elastic scheduler, because deserialization can load classes.
 * <p>
 * Applications must not implement this interface, because it can gain methods.
 */
public interface ReactiveClusterSessionRepository
		extends ReactiveSessionRepository<Session>, ReactiveFindByIndexNameSessionRepository<Session> {

}
