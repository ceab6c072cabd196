package io.submarine.cluster.internal.node;

import java.util.function.BiConsumer;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterRole;
import io.submarine.cluster.ClusterView;
import org.jspecify.annotations.Nullable;

/**
 * Makes one sequence of the views of a process with a server: those of the server, and
 * while that has the role of a client, those of the client.
 */
final class ServerProcessViews {

	private final Supplier<ClusterView> client;

	private final BiConsumer<ClusterView, ClusterView> listener;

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
		this.asClient = now.role() == ClusterRole.CLIENT;
		show(this.asClient ? this.client.get() : now);
	}

	void clientChanged() {
		if (this.asClient) {
			synchronized (this) {
				show(this.client.get());
			}
		}
	}

	private void show(ClusterView now) {
		ClusterView before = this.last;
		// Otherwise the role has changed again, which the server reports next.
		if (before != null && this.asClient == (now.role() == ClusterRole.CLIENT)) {
			this.last = now;
			this.listener.accept(before, now);
		}
	}

}
