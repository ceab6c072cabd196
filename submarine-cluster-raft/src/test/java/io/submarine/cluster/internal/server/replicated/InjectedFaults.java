package io.submarine.cluster.internal.server.replicated;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import com.alipay.sofa.jraft.JRaftServiceFactory;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;

/** Blocks JRaft's calls to a server's log, vote file or state machine. */
final class InjectedFaults {

	private final Map<String, CompletableFuture<Void>> hanging = new ConcurrentHashMap<>();

	private volatile boolean computing;

	/** Calls of the method with this name do not return until {@link #heal}. */
	void hang(JRaftClusterServer server, String method) {
		this.hanging.put(server.dataDirectory() + " " + method, new CompletableFuture<>());
	}

	/** Like {@link #hang}, but the calls use a little CPU time while they wait. */
	void slowDown(JRaftClusterServer server, String method) {
		this.computing = true;
		hang(server, method);
	}

	/** Returns whether a call is blocked by {@link #hang}. */
	boolean isHanging() {
		return this.hanging.values().stream().anyMatch((gate) -> gate.getNumberOfDependents() > 0);
	}

	void heal() {
		this.hanging.values().forEach((gate) -> gate.complete(null));
	}

	void install(NodeOptions options) {
		String server = Path.of(options.getLogUri()).getParent().toString();
		JRaftServiceFactory real = options.getServiceFactory();
		options.setFsm(wrap(server, StateMachine.class, options.getFsm()));
		options.setServiceFactory(new DefaultJRaftServiceFactory() {

			@Override
			public LogStorage createLogStorage(String uri, RaftOptions raft) {
				return wrap(server, LogStorage.class, real.createLogStorage(uri, raft));
			}

			@Override
			public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions raft) {
				return wrap(server, RaftMetaStorage.class, real.createRaftMetaStorage(uri, raft));
			}

			@Override
			public SnapshotStorage createSnapshotStorage(NodeOptions node) {
				return real.createSnapshotStorage(node);
			}

		});
	}

	private static void compute() {
		for (long begin = System.nanoTime(); System.nanoTime() - begin < TimeUnit.MILLISECONDS.toNanos(20);) {
			Thread.onSpinWait();
		}
		LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(80));
	}

	private <T> T wrap(String server, Class<T> type, T real) {
		return type
			.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type }, (proxy, method, arguments) -> {
				CompletableFuture<Void> gate = this.hanging.get(server + " " + method.getName());
				if (gate != null) {
					while (this.computing && !gate.isDone()) {
						compute();
					}
					gate.join();
				}
				try {
					return method.invoke(real, arguments);
				}
				catch (InvocationTargetException ex) {
					throw ex.getCause();
				}
			}));
	}

}
