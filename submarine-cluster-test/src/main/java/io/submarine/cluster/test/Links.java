package io.submarine.cluster.test;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.AuthenticationContext;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.test.TestHooks;
import org.jspecify.annotations.Nullable;

/**
 * The links between one instance and its cluster, which a test can cut. This class is
 * thread-safe.
 */
final class Links extends TestHooks {

	private static final String REASON = "The test has disconnected this instance.";

	/** The methods of {@link LogStore} that send no statement and must not fail. */
	private static final Set<String> LOCAL = Set.of("close", "listen", "isListening", "reconnect", "toString");

	private final Set<ChannelHandlerContext> sockets = ConcurrentHashMap.newKeySet();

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
		// Closing the channel itself would let TLS send its queued data first.
		for (ChannelHandlerContext socket : this.sockets) {
			var _ = socket.close().awaitUninterruptibly();
		}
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

	@Override
	public ConnectionSecurity decorate(ConnectionSecurity security) {
		return new ConnectionSecurity() {

			@Override
			public void accept(Channel channel, AuthenticationContext connection) {
				security.accept(channel, connection);
				channel.pipeline().addFirst(new Gate());
			}

			@Override
			public void connect(Channel channel, Identity self, ServerAddress server) {
				security.connect(channel, self, server);
				channel.pipeline().addFirst(new Gate());
			}

			@Override
			public void acceptServers(Collection<ServerAddress> servers) {
				security.acceptServers(servers);
			}

			@Override
			public String toString() {
				return security.toString();
			}

		};
	}

	/** Registers a socket, and rejects it if it is opened while the links are cut. */
	private final class Gate extends ChannelDuplexHandler {

		@Override
		public void handlerAdded(ChannelHandlerContext context) {
			Links.this.sockets.add(context);
		}

		@Override
		public void handlerRemoved(ChannelHandlerContext context) {
			Links.this.sockets.remove(context);
		}

		@Override
		public void connect(ChannelHandlerContext context, SocketAddress remote, SocketAddress local,
				ChannelPromise promise) throws Exception {
			if (isCut()) {
				promise.tryFailure(new ConnectException(REASON));
				var _ = context.close();
			}
			else {
				super.connect(context, remote, local, promise);
			}
		}

		@Override
		public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
			if (isCut()) {
				ReferenceCountUtil.release(message);
				var _ = context.close();
			}
			else {
				super.channelRead(context, message);
			}
		}

	}

}
