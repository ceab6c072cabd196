package io.submarine.cluster.lock;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean method while holding a {@linkplain ClusterLock distributed lock}. Only one
 * caller in the whole cluster runs the method at a time, and callers acquire the lock in
 * the order in which they arrive. <pre class="code">
 * &#64;ClusterLocked(name = "orders", key = "#orderId")
 * &#64;Transactional
 * public void cancel(long orderId) { ... }
 * </pre>
 * <p>
 * You can use this annotation as a meta-annotation, and override its attributes with
 * {@code @AliasFor}. The application fails to start if a composed annotation is placed on
 * a class, or if a method declares more than one lock.
 * <p>
 * <b>Advice order.</b> From outermost to innermost, the advice is applied in this order:
 * {@code @Async}, {@code @Retryable}, this lock, {@code @Transactional},
 * {@code @Cacheable}. The lock is therefore released after the method's transaction has
 * committed. If the caller already has an active transaction, the lock is held until that
 * transaction completes. This also applies to a reactive transaction. Of several
 * independent transactions, only the innermost one extends the lock.
 * <p>
 * <b>Reentrancy.</b> While the method is running, and until the caller's transaction
 * completes, the same thread can call other methods that are annotated with the same
 * lock. Such a call first waits, for up to its {@link #acquireTimeout()}, for the stages
 * that earlier calls have returned.
 * <p>
 * <b>JPA.</b> Entities that were loaded before the lock was acquired may be stale and
 * cause a warning, as described for {@link ClusterLocks}.
 * <p>
 * <b>Losing the lock.</b> While the lock is {@linkplain ClusterLock in doubt}, a commit
 * waits for up to two minutes for the cluster to confirm the lock. So does the end of a
 * call without a transaction. A JDBC commit behind PgBouncer waits for up to ten seconds.
 * If that time runs out or the thread is interrupted, the lock is lost. After a loss, the
 * method keeps running, but every transaction on its thread is rolled back with a
 * {@link io.submarine.cluster.NotAppliedException} instead of committing. The transaction
 * manager must be a bean. In a reactive method, the check covers the reactive
 * transactions of {@code @Transactional} methods, but not a {@code TransactionalOperator}
 * alone. It does not cover a blocking transaction after the work has moved to another
 * thread. Because a process can pause after any check, use {@link ClusterLock#current()}
 * to fence any write that could cause harm if it were delayed. Deferred database
 * constraints, the audit records of Hibernate Envers and the flush of a JTA transaction
 * follow the check. Any other JPA flush precedes the check, and its exception is not
 * wrapped in a {@code TransactionSystemException}.
 * <p>
 * <b>Asynchronous methods.</b> A method that returns a {@code CompletionStage} waits for
 * the lock on the caller's thread and holds the lock until the stage completes. Canceling
 * the returned stage does not release the lock. A method that returns a {@code Mono}, or
 * a Kotlin suspending function, is invoked on a separate thread for each subscription, as
 * with {@link ClusterLocks#withLock}. Such a method can call other reactive or suspending
 * methods with the same lock. Those nested calls run one at a time, and the outer call
 * completes after all of them. The lock is not reentrant between blocking and reactive
 * methods. Once the method has started, it runs to completion even if the subscription is
 * canceled.
 * <p>
 * <b>Failed calls.</b> In the following cases, a call throws an exception without running
 * the method:
 * <ul>
 * <li>{@link io.submarine.cluster.LockTimeoutException} if the lock is not acquired
 * within the {@link #acquireTimeout()}</li>
 * <li>another {@link io.submarine.cluster.NotAppliedException} for the reasons that are
 * listed for {@link ClusterLocks#acquire}, or if the thread tries to reenter a lock that
 * it has lost</li>
 * <li>{@link IllegalArgumentException} if the {@link #key()} expression does not evaluate
 * to a supported value</li>
 * </ul>
 * <b>Startup checks.</b> The application fails to start if an attribute is invalid, if
 * the method is private, final or static, or if it is an initialization, destruction or
 * injection callback, such as a {@code @PostConstruct} method. That includes a
 * {@code close()} or {@code shutdown()} method that Spring infers as the destroy method.
 * A package-private method that is inherited from another package is rejected as well.
 * Startup also fails if the work of the result would run after the lock has been
 * released, as with a {@code Flux}, {@code Callable} or {@code DeferredResult}. That also
 * applies inside a {@code ResponseEntity}. If the declared return type hides such a
 * result, the first call logs a warning. If the return type is {@code Stream}, up to
 * 1,000,000 elements are computed under the lock, and the caller receives a copy. A
 * longer stream fails the call. Iterators, other stream types and streams inside a future
 * or another wrapper are rejected at startup. A call on {@code this} bypasses the proxy
 * and does not acquire the lock. The application fails to start if the library detects
 * such a call, unless the caller may already hold the lock. If the application context
 * has no cluster, as in a test slice, annotated methods run without a lock and a single
 * warning is logged.
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface ClusterLocked {

	/**
	 * The name of the lock.
	 * @return a non-empty name, which may contain property placeholders
	 */
	String name();

	/**
	 * A SpEL expression that derives a key from the method arguments, as in
	 * {@code @Cacheable}. Each key has a separate lock, named {@code <name>/<key>}. The
	 * expression must evaluate to a string, a number, a boolean, a {@code UUID}, an enum
	 * constant, a date or time, or a record or list of those, as in
	 * <code>{#shop, #day}</code>. Numbers are compared by value, and times with an offset
	 * by their instant. The name of a record's lock contains the record's class name. A
	 * key that is {@code null} or has another type is rejected, because its string
	 * representation can differ between instances.
	 * @return the expression, or an empty string to use the same lock for all calls
	 */
	String key() default "";

	/**
	 * The maximum time that a call waits while other callers hold the lock.
	 * @return a duration such as {@code 500ms} or {@code 2m}, or {@code 0} to fail
	 * without waiting. The value may contain property placeholders.
	 */
	String acquireTimeout() default "10s";

}
