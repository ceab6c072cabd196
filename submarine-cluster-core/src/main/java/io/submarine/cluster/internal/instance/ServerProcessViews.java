package io.submarine.cluster.internal.instance;

import java.util.function.BiConsumer;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import org.jspecify.annotations.Nullable;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Merges the view changes of the local server and the local client into a single sequence
 * for the application. The server's views are normally forwarded. While the server is
 * acting as a client, for example after it has been removed from the server list, the
 * client's views are forwarded instead.
 */
final class ServerProcessViews {

	private final Supplier<ClusterView> client;

	private final BiConsumer<ClusterView, ClusterView> listener;

	@GuardedBy("this")
	private @Nullable ClusterView last;

	private volatile boolean asClient;

	ServerProcessViews(Supplier<ClusterView> client, BiConsumer<ClusterView, ClusterView> listener) {
		this.client = client;
		this.listener = listener;
	}

	synchronized void serverChanged(ClusterView before, ClusterView now) {
		if (this.last == null) {
			this.last = before;
		}
		this.asClient = now.role() == RaftRole.CLIENT;
		show(this.asClient ? this.client.get() : now);
	}

	void clientChanged() {
		if (this.asClient) {
			synchronized (this) {
				show(this.client.get());
			}
		}
	}

	private synchronized void show(ClusterView now) {
		ClusterView before = this.last;
		// Skip a view that does not match the expected role. It means that the role has
		// changed again, and the server will report that change next.
		if (before != null && this.asClient == (now.role() == RaftRole.CLIENT)) {
			this.last = now;
			this.listener.accept(before, now);
		}
	}

}
