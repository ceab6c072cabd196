package io.submarine.cluster.internal.test;

import io.submarine.cluster.internal.sqllog.LogStore;

import org.springframework.beans.factory.BeanFactory;

/**
 * The points at which an instance affects its surroundings. The module
 * {@code submarine-cluster-test} registers a bean of this type to disconnect an instance.
 */
public class TestHooks {

	public static TestHooks of(BeanFactory beans) {
		return beans.getBeanProvider(TestHooks.class).getIfAvailable(TestHooks::new);
	}

	/** Decorates the access to the log in database mode. */
	public LogStore decorate(LogStore store) {
		return store;
	}

	/** Ends the process after its application context has been closed. */
	public void exit(int code) {
		System.exit(code);
	}

}
