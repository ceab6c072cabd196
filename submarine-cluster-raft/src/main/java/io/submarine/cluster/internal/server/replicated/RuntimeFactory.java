package io.submarine.cluster.internal.server.replicated;

import java.util.ArrayDeque;
import java.util.Deque;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.lifecycle.ServerLifecycle;
import io.submarine.cluster.internal.server.raft.RaftEnvironment;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.support.concurrent.Scheduler;

/**
 * Creates a {@link ServerRuntime} whenever the {@link ServerLifecycle} starts the server.
 */
final class RuntimeFactory implements ServerLifecycle.Host<ServerRuntime> {

	private final ServerContext context;

	private final ServerLifecycle<ServerRuntime> lifecycle;

	RuntimeFactory(ServerContext context) {
		ServerSettings settings = context.settings();
		this.context = context;
		this.lifecycle = new ServerLifecycle<>(settings.cluster() + "@" + settings.self(), settings.stallTimeout(),
				this, Scheduler.SYSTEM);
	}

	ServerLifecycle<ServerRuntime> lifecycle() {
		return this.lifecycle;
	}

	@Override
	public String description() {
		return this.context.description();
	}

	@Override
	public ServerRuntime start() {
		long term = DataDirectory.term(this.context.settings().dataDirectory());
		boolean restarts = this.lifecycle.isRestarting();
		ClusterView starting = this.context.view(ClusterStatus.STARTING, term, restarts);
		this.context.viewWithoutRuntime().set(starting);
		try {
			return start(this.context.settings().bind(),
					restarts ? starting : this.context.view(ClusterStatus.STOPPED, term, false), null);
		}
		catch (RuntimeException | Error ex) {
			this.context.stoppedIn(term, false);
			throw ex;
		}
	}

	private ServerRuntime start(ServerAddress bind, ClusterView before, @Nullable String recovering) {
		RaftEnvironment.prepare();
		Deque<Runnable> open = new ArrayDeque<>();
		try {
			ServerRuntime runtime = new ServerAssembly(this.context, this.lifecycle, bind, before, recovering, open)
				.start();
			runtime.parts().avoidLeadership(this.context.avoidsLeadership().get());
			return runtime;
		}
		catch (RuntimeException | Error ex) {
			ServerRuntime.closeAll(open);
			if (ex instanceof ServerStartException refusal) {
				refusal.setCluster(this.context.settings().cluster());
			}
			throw ex;
		}
	}

	@Override
	public ServerRuntime startAfterFailure(ServerRuntime failed) {
		// Fail if the identity file is missing. Otherwise a volume that has
		// disappeared would make the server restart as a new server without data.
		IdentityFile.read(this.context.settings().dataDirectory());
		ServerRuntime next = start(bindAfter(failed), failed.parts().status().view(),
				"this server has restarted and has not caught up yet. It had failed because "
						+ failed.failure().reason());
		this.context.restarts().incrementAndGet();
		return next;
	}

	/**
	 * Returns the address to bind after a failure. A server that was assigned a free port
	 * keeps that port, because other processes may have been given its address. If the
	 * port is in use, the restart fails and is retried, as with a configured port.
	 */
	private ServerAddress bindAfter(ServerRuntime failed) {
		ServerAddress configured = this.context.settings().bind();
		return (configured.port() == 0) ? new ServerAddress(configured.host(), failed.parts().address().port())
				: configured;
	}

}
