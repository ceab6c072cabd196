package io.submarine.cluster.integration.processes;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides {@link ClusterProcesses} that all test classes in this JVM share, to save
 * startup time. The entries of earlier tests remain, so each test must use unique keys
 * and leave all three servers running. After a test fails, the next test gets a new
 * cluster.
 */
public final class SharedCluster implements ParameterResolver, AfterEachCallback {

	@Override
	public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
		return parameter.getParameter().getType() == ClusterProcesses.class;
	}

	@Override
	public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
		return store(context).computeIfAbsent(Running.class, (key) -> Running.start(), Running.class).cluster();
	}

	@Override
	public void afterEach(ExtensionContext context) throws Exception {
		Running running = store(context).get(Running.class, Running.class);
		if (running != null && context.getExecutionException().isPresent()) {
			store(context).remove(Running.class);
			running.cluster().afterEach(context);
		}
		else if (running != null) {
			running.cluster().reset();
		}
	}

	private static Store store(ExtensionContext context) {
		return context.getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(SharedCluster.class));
	}

	/** The shared cluster, which is stopped after the last test in this JVM. */
	private record Running(ClusterProcesses cluster) implements AutoCloseable {

		static Running start() {
			ClusterProcesses cluster = new ClusterProcesses();
			cluster.start(TestFolder.create("SharedCluster"));
			return new Running(cluster);
		}

		@Override
		public void close() {
			this.cluster.stop(false);
		}

	}

}
