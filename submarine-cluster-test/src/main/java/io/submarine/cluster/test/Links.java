package io.submarine.cluster.test;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.test.TestHooks;
import org.jspecify.annotations.Nullable;

/**
 * The links between one instance and its cluster, which a test can cut. This class is
 * thread-safe.
 */
final class Links extends TestHooks {

	static final String REASON = "The test has disconnected this instance.";

	/** The methods of {@link LogStore} that send no statement and must not fail. */
	private static final Set<String> LOCAL = Set.of("close", "listen", "isListening", "reconnect", "toString");

	private final List<Runnable> onCut = new CopyOnWriteArrayList<>();

	/** Each statement holds the read lock, so that none can commit after the cut. */
	private final ReadWriteLock statements = new ReentrantReadWriteLock();

	private volatile boolean cut;

	/** Returns when the instance can no longer send anything. */
	void cut() {
		this.statements.writeLock().lock();
		try {
			this.cut = true;
		}
		finally {
			this.statements.writeLock().unlock();
		}
		this.onCut.forEach(Runnable::run);
	}

	void onCut(Runnable action) {
		this.onCut.add(action);
	}

	void restore() {
		this.cut = false;
	}

	boolean isCut() {
		return this.cut;
	}

	@Override
	public void exit(int code) {
		// The JVM belongs to the test, and the instance's context is already closed.
	}

	@Override
	public LogStore decorate(LogStore store) {
		return (LogStore) Proxy.newProxyInstance(LogStore.class.getClassLoader(), new Class<?>[] { LogStore.class },
				(proxy, method, arguments) -> call(store, method, arguments));
	}

	private @Nullable Object call(LogStore store, Method method, Object[] arguments) throws Throwable {
		this.statements.readLock().lock();
		try {
			if (this.cut && !LOCAL.contains(method.getName())) {
				throw new LogStoreException(LogStoreException.Problem.UNAVAILABLE, REASON, false, null);
			}
			return method.invoke(store, arguments);
		}
		catch (InvocationTargetException ex) {
			throw ex.getTargetException();
		}
		finally {
			this.statements.readLock().unlock();
		}
	}

}
