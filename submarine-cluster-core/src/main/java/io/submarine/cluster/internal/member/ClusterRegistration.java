package io.submarine.cluster.internal.member;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Manages the registration of this instance as a member. Each {@link #start} creates a
 * new {@link MemberRegistration}, which {@link #stop} closes.
 */
public final class ClusterRegistration {

	private static final Logger log = Loggers.get(ClusterRegistration.class);

	private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(2);

	private final ClusterClient client;

	private final Registrant member;

	private final HeartbeatSettings heartbeats;

	private final Supplier<UsageSampler> usage;

	private final boolean enabled;

	private final Runnable orphaned;

	private final Supplier<CompletableFuture<Void>> listening;

	private volatile @Nullable MemberRegistration presence;

	private volatile boolean draining;

	/**
	 * The most recent registration. It is kept after this instance has deregistered, so
	 * that the next registration can continue from it.
	 */
	@GuardedBy("this")
	private @Nullable MemberRegistration last;

	@GuardedBy("this")
	private @Nullable UsageSampler sampler;

	private final AtomicBoolean ending = new AtomicBoolean();

	public ClusterRegistration(ClusterClient client, Registrant member, HeartbeatSettings heartbeats,
			Supplier<UsageSampler> usage, boolean enabled, Runnable orphaned,
			Supplier<CompletableFuture<Void>> listening) {
		this.client = client;
		this.member = member;
		this.heartbeats = heartbeats;
		this.usage = usage;
		this.enabled = enabled;
		this.orphaned = orphaned;
		this.listening = listening;
	}

	/**
	 * Returns the member ID of this instance, or {@code null} if registration is
	 * disabled.
	 */
	public @Nullable String id() {
		return this.enabled ? this.member.id() : null;
	}

	public synchronized void start() {
		if (!this.enabled) {
			return;
		}
		UsageSampler sampling = this.usage.get();
		MemberRegistration starting = new MemberRegistration(this.client, this::describe, this.heartbeats, sampling,
				(lease, replaced) -> {
					if (replaced) {
						endIfOrphaned();
					}
				});
		if (this.last != null) {
			starting.continueAfter(this.last);
		}
		this.last = starting;
		this.sampler = sampling;
		this.presence = starting;
		// Register only after the event listeners have their starting positions, because
		// a member must receive all events that are published after it has registered.
		var _ = this.listening.get().whenComplete((done, failure) -> join(starting));
	}

	private MemberRecord describe() {
		MemberRecord record = this.member.describe();
		return this.draining ? Draining.mark(record) : record;
	}

	public boolean isDraining() {
		return this.draining;
	}

	/**
	 * Marks this and later registrations as draining, or removes that mark. Blocks
	 * briefly until the cluster has stored the change.
	 */
	public void setDraining(boolean draining) {
		this.draining = draining;
		MemberRegistration present = this.presence;
		if (present != null) {
			present.refreshAndWait(CONFIRMATION_TIMEOUT);
		}
	}

	private void join(MemberRegistration starting) {
		if (this.presence == starting) {
			var _ = starting.start();
		}
	}

	public void refresh() {
		MemberRegistration present = this.presence;
		if (present != null) {
			present.refresh();
		}
	}

	private void endIfOrphaned() {
		if (this.member.isStartedByServer() && this.presence != null && this.ending.compareAndSet(false, true)) {
			log.error("This interpreter process is shutting down because another process has been or will be "
					+ "started for its interpreter group");
			this.orphaned.run();
		}
	}

	public synchronized void stop() {
		MemberRegistration leaving = this.presence;
		this.presence = null;
		if (leaving != null) {
			leaving.close(CONFIRMATION_TIMEOUT);
		}
		if (this.sampler != null) {
			this.sampler.close();
			this.sampler = null;
		}
	}

	/**
	 * Describes the instance that registers as a member.
	 */
	public interface Registrant {

		String id();

		/**
		 * Returns whether a server launched this process as the only process of an
		 * interpreter group.
		 */
		boolean isStartedByServer();

		/**
		 * Creates the current member record of the instance. This method runs application
		 * code.
		 */
		MemberRecord describe();

	}

}
