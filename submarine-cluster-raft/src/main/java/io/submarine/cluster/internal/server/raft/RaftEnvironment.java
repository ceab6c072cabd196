package io.submarine.cluster.internal.server.raft;

import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.logging.Filter;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import io.submarine.cluster.internal.support.concurrent.BoundedPool;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages the JRaft settings and resources that are global to the JVM, such as system
 * properties and shared thread pools.
 */
public final class RaftEnvironment {

	private static final Logger logger = Loggers.get(RaftEnvironment.class);

	private static final Set<String> GROUPS = ConcurrentHashMap.newKeySet();

	private static final int CLOSURE_THREADS = 8;

	private static final int CLOSURE_QUEUE = 16 * 1024;

	/**
	 * The logger that protobuf uses to warn about each of JRaft's message classes,
	 * because an old protobuf version generated them. Those warnings are filtered out,
	 * since only the cluster's own servers can send such messages. Warnings about the
	 * application's own classes are still logged.
	 */
	private static final java.util.logging.Logger PROTOBUF_LOGGER = java.util.logging.Logger
		.getLogger("com.google.protobuf.GeneratedMessage");

	private static boolean prepared;

	private static boolean filtered;

	/**
	 * Replacement for the response threads that JRaft shares between nodes. Remains
	 * {@code null} until a node is abandoned because it failed to stop.
	 */
	private static @Nullable FixedThreadsExecutorGroup responseThreads;

	private RaftEnvironment() {
	}

	/**
	 * Applies the JVM-wide settings. Must be called before other JRaft classes are
	 * loaded.
	 */
	public static synchronized void prepare() {
		if (!prepared) {
			prepared = true;

			filterProtobufWarnings();
			// Disable JRaft's buffer pooling. Otherwise, each thread retains up to 256
			// request buffers of up to 4 MiB each.
			System.getProperties().putIfAbsent("jraft.max_collector_size_per_thread", "0");
			// Loading JRaft's message classes is the slowest part of starting a node, so
			// do it in the background while the server opens its port and files.
			DaemonThreads.create("submarine-cluster-messages", ProtobufMsgFactory::load).start();
			loadNodeWithoutSignalHandler();
		}
	}

	/**
	 * Suppresses protobuf's warnings about JRaft's message classes. Must be called before
	 * any JRaft message is parsed.
	 */
	public static synchronized void filterProtobufWarnings() {
		if (!filtered) {
			filtered = true;
			Filter before = PROTOBUF_LOGGER.getFilter();
			PROTOBUF_LOGGER
				.setFilter((message) -> !String.valueOf(message.getMessage()).contains("com.alipay.sofa.jraft.")
						&& (before == null || before.isLoggable(message)));
		}
	}

	/**
	 * Serializes and parses one of JRaft's messages, which fails if the protobuf runtime
	 * does not support them.
	 */
	public static Object parseSampleMessage() throws IOException {
		return PingRequest.parseFrom(PingRequest.newBuilder().setSendTimestamp(1).build().toByteArray());
	}

	/**
	 * Loads JRaft's node class and then restores the previous SIGUSR2 handler. When that
	 * class is loaded, JRaft installs its own handler, which writes three files on every
	 * signal. On Unix, Java Flight Recorder uses SIGUSR2 to sample threads, so a
	 * recording would contain no samples and would keep the server busy writing files.
	 * <p>
	 * This method uses reflection because the compiler warns about every direct use of
	 * {@code sun.misc}.
	 */
	private static void loadNodeWithoutSignalHandler() {
		try {
			Class<?> type = Class.forName("sun.misc.Signal");
			Class<?> handler = Class.forName("sun.misc.SignalHandler");
			Object signal = type.getConstructor(String.class).newInstance("USR2");
			Method handle = type.getMethod("handle", type, handler);
			Object before = handle.invoke(null, signal, handler.getField("SIG_IGN").get(null));
			try {
				Class.forName("com.alipay.sofa.jraft.core.NodeImpl");
			}
			finally {
				handle.invoke(null, signal, before);
			}
		}
		catch (ReflectiveOperationException ex) {
			logger.debug(
					"Cannot save and restore the SIGUSR2 signal handler in this JVM, so JRaft may replace the handler",
					ex);
		}
	}

	/**
	 * Registers a thread pool with a bounded queue for the callbacks (closures) of the
	 * given Raft group. JRaft's default pool has no queue, so it throws an exception in
	 * the middle of JRaft's handlers when all threads are busy.
	 */
	static void registerClosures(String group) {
		if (GROUPS.add(group)) {
			ThreadPoolsFactory.registerThreadPool(group, Closures.POOL);
		}
	}

	/**
	 * Provides new threads for nodes that start later, because an abandoned node may be
	 * blocking the threads that JRaft shares between nodes.
	 */
	static synchronized void replaceSharedThreads() {
		responseThreads = DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(
				Utils.APPEND_ENTRIES_THREADS_SEND, "Append-Entries-Thread-Send",
				Utils.MAX_APPEND_ENTRIES_TASKS_PER_THREAD, true);
		Closures.POOL.setMaximumPoolSize(Closures.POOL.getMaximumPoolSize() + CLOSURE_THREADS);
		Closures.POOL.setCorePoolSize(Closures.POOL.getMaximumPoolSize());
	}

	/**
	 * Configures a node to share timers and threads with the other nodes in this JVM,
	 * unless a node has been abandoned and may be blocking those threads.
	 */
	static synchronized void shareThreads(NodeOptions options) {
		boolean shared = responseThreads == null;
		options.setSharedElectionTimer(shared);
		options.setSharedVoteTimer(shared);
		options.setSharedSnapshotTimer(shared);
		options.setSharedTimerPool(shared);
		options.setAppendEntriesExecutors(responseThreads);
	}

	/**
	 * Registers the processors for the Raft requests that other servers may send. No
	 * processors are registered for membership changes, so those cannot be requested
	 * through JRaft's RPCs.
	 * @param executor the executor for requests that may block
	 * @param inOrder the executor for AppendEntries requests with log entries that may
	 * block, which must run one request at a time
	 */
	public static void registerProcessors(RpcServer server, Executor executor, Executor inOrder) {
		server.registerProcessor(new AppendEntriesProcessor(executor, inOrder));
		server.registerProcessor(new RequestVoteRequestProcessor(executor));
		server.registerProcessor(new TimeoutNowRequestProcessor(executor));
		server.registerProcessor(new ReadIndexProcessor(executor));
		server.registerProcessor(new InstallSnapshotRequestProcessor(executor));
		server.registerProcessor(new GetFileRequestProcessor(executor));
		server.registerProcessor(new PingRequestProcessor(executor));
	}

	/**
	 * Holds the callback thread pool. All Raft groups share one pool, because JRaft
	 * provides no way to unregister the pool of a group.
	 */
	private static final class Closures {

		private static final ThreadPoolExecutor POOL = new BoundedPool(new DaemonThreads("raft-closures"),
				CLOSURE_THREADS, Duration.ofSeconds(2), CLOSURE_QUEUE, new ThreadPoolExecutor.CallerRunsPolicy()) {

			@Override
			public void execute(Runnable task) {
				if (!DirectApply.defer(task)) {
					super.execute(task);
				}
			}

		};

	}

}
