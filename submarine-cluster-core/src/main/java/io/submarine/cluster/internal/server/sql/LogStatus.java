package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

import org.slf4j.Logger;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.ServerStatus;
import io.submarine.cluster.internal.support.concurrent.Loggers;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Derives the status and the view of this instance from its lifecycle, and reports their
 * changes. This class is thread-safe.
 */
final class LogStatus {

	private static final Logger logger = Loggers.get(LogStatus.class);

	private static final ServerStatus AVAILABLE = new ServerStatus(true, false, null, 0, ClusterStatus.AVAILABLE, null,
			null, null, null);

	private final LogSettings settings;

	private final Identity identity;

	private final Supplier<LogLifecycle.Phase> phase;

	private final Executor listenerThread;

	private final List<BiConsumer<ClusterView, ClusterView>> listeners = new CopyOnWriteArrayList<>();

	@GuardedBy("this")
	private ClusterView last;

	LogStatus(LogContext context, Supplier<LogLifecycle.Phase> phase, Executor listenerThread) {
		this.settings = context.settings();
		this.identity = context.identity();
		this.phase = phase;
		this.listenerThread = listenerThread;
		this.last = view(LogLifecycle.Phase.STOPPED);
	}

	void addListener(BiConsumer<ClusterView, ClusterView> listener) {
		this.listeners.add(listener);
	}

	/** Checks on the calling thread, because a throttled process runs no timers. */
	ServerStatus now() {
		return status(this.phase.get());
	}

	private ServerStatus status(LogLifecycle.Phase current) {
		LogRuntime runtime = current.runtime();
		String detail = (runtime != null) ? runtime.problem() : current.detail();
		if (detail == null) {
			return AVAILABLE;
		}
		boolean localReads = runtime != null && this.settings.localReadsDuringOutage();
		ClusterStatus status = (current.threads() == null) ? ClusterStatus.STOPPED
				: localReads ? ClusterStatus.READ_ONLY : ClusterStatus.UNAVAILABLE;
		Refusal refusal = RequestRefusals.unavailable(detail);
		return new ServerStatus(true, false, null, 0, status, detail, refusal, refusal, localReads ? null : refusal);
	}

	ClusterView view() {
		return view(this.phase.get());
	}

	private ClusterView view(LogLifecycle.Phase current) {
		ServerStatus status = status(current);
		LogRuntime runtime = current.runtime();
		ServerAddress leader = (runtime != null && status.status() == ClusterStatus.AVAILABLE)
				? runtime.instances.leader() : null;
		RaftRole role = this.settings.isClient() ? RaftRole.CLIENT
				: this.identity.address().equals(leader) ? RaftRole.LEADER : RaftRole.FOLLOWER;
		if (runtime == null) {
			return new ClusterView(this.settings.cluster(), this.identity.name(), role, status.status(), null, 0, 0, 0,
					List.of(), Duration.ZERO, status.detail());
		}
		return new ClusterView(this.settings.cluster(), this.identity.name(), role, status.status(), leader, 0,
				runtime.replica.state().revision(), runtime.replica.appliedIndex(), runtime.instances.servers(),
				Duration.ofNanos(runtime.follower.stalenessNanos()), status.detail());
	}

	/** Notifies the listeners if the view has changed. */
	synchronized void update() {
		ClusterView before = this.last;
		ClusterView now = view();
		if (before.status() != now.status() || !Objects.equals(before.leader(), now.leader())
				|| !before.servers().equals(now.servers())) {
			this.last = now;
			log(before, now);
			this.listeners.forEach((listener) -> this.listenerThread.execute(() -> listener.accept(before, now)));
		}
	}

	private void log(ClusterView before, ClusterView now) {
		if (before.status() == now.status() || before.status() == ClusterStatus.STOPPED
				|| now.status() == ClusterStatus.STOPPED) {
			return;
		}
		if (now.status() == ClusterStatus.AVAILABLE) {
			logger.info("Cluster '{}' is AVAILABLE again on this instance", this.settings.displayName());
		}
		else {
			logger.warn("Cluster '{}' is {} on this instance. {}", this.settings.displayName(), now.status(),
					now.detail());
		}
	}

}
