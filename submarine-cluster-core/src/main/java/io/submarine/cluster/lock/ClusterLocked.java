package io.submarine.cluster.lock;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a bean under a {@linkplain ClusterLock lock}: one caller at a time in
 * the whole cluster, in the order of their arrival.
 *
 * <pre class="code">
 * &#64;ClusterLocked(name = "orders", key = "#orderId")
 * &#64;Transactional
 * public void cancel(long orderId) { ... }
 * </pre>
 *
 * <b>Order.</b> From the outside: {@code @Async}, {@code @Retryable}, this lock,
 * {@code @Transactional}, {@code @Cacheable}. So the lock is released after the commit.
 * If the caller's transaction is open, the lock is released when that ends. That does not
 * hold for a reactive transaction of the caller, of which the first call warns.
 * <p>
 * <b>Reentrant.</b> While the method runs, and until the caller's transaction ends, its
 * thread may call other methods that are annotated with the same lock.
 * <p>
 * <b>A lost lock</b> does not stop the method, but its transaction fails before the
 * commit. A reactive transaction is not checked. A process can pause after any check:
 * where a late write would do harm, fence it with {@link ClusterLock#current()}.
 * <p>
 * <b>Asynchronous methods.</b> One that returns a {@code CompletionStage} waits for the
 * lock on the caller's thread, and holds it until the stage completes. Cancelling what
 * the caller gets releases nothing. One that returns a {@code Mono}, or suspends, is
 * called for each subscription, on another thread, as by {@link ClusterLocks#withLock}.
 * It is not reentrant, and once begun it runs to its end even if it is cancelled.
 * <p>
 * <b>A call fails</b> without running the method:
 * <ul>
 * <li>with {@link io.submarine.cluster.LockTimeoutException} after the
 * {@link #acquireTimeout()},</li>
 * <li>with another {@link io.submarine.cluster.NotAppliedException} as
 * {@link ClusterLocks#acquire} does, or if this thread has lost the lock that it enters
 * again,</li>
 * <li>with {@link IllegalArgumentException} if the {@link #key()} is not allowed.</li>
 * </ul>
 * <b>The start fails</b> for an attribute that is invalid, for a method that is private,
 * final or static, and for one that returns another reactive type, such as {@code Flux}.
 * A call on {@code this} passes no proxy and takes no lock; the start warns of those that
 * it finds. Without a cluster, as in a test slice, methods run without a lock, with one
 * warning.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface ClusterLocked {

	/**
	 * The name of the lock.
	 * @return any text that is not empty; may have placeholders
	 */
	String name();

	/**
	 * An expression (SpEL) on the arguments, as in {@code @Cacheable}. The lock is then
	 * {@code <name>/<key>}. Its value must be text, a number, a {@code UUID} or an enum,
	 * and not null: the text of other objects may differ between instances.
	 * @return the expression; empty for one lock for all calls
	 */
	String key() default "";

	/**
	 * How long a call waits for other holders.
	 * @return a duration such as {@code 500ms} or {@code 2m}; {@code 0} does not wait;
	 * may have placeholders
	 */
	String acquireTimeout() default "10s";

}
