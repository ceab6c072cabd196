package io.submarine.cluster.internal.registration;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import io.submarine.cluster.internal.client.ClusterClient;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers this process as a member, and drains it. */
public final class ClusterRegistration {

	private static final Logger log = LoggerFactory.getLogger(ClusterRegistration.class);

	private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

	private final ClusterClient client;

	private final Registrant member;

	private final HeartbeatSettings heartbeats;

	private final Supplier<UsageSampler> usage;

	private final boolean enabled;

	private final Runnable orphaned;

	private final Supplier<CompletableFuture<Void>> listening;

	private volatile @Nullable MemberRegistration presence;

	/** The last registration, also after this process has left. */
	private @Nullable MemberRegistration last;

	private @Nullable UsageSampler sampler;

	private boolean running;

	private volatile boolean drained;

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

	/** The id of this member; {@code null} if it does not register. */
	public @Nullable String id() {
		return this.enabled ? this.member.id() : null;
	}

	public synchronized void start() {
		if (this.enabled) {
			this.drained = false;
			this.running = true;
			join();
		}
	}

	private void join() {
		UsageSampler sampling = this.usage.get();
		MemberRegistration starting = new MemberRegistration(this.client, this.member::describe, this.heartbeats,
				sampling, (lease, replaced) -> {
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
		// A member must receive the events that are published once it is registered.
		var unused = this.listening.get().whenComplete((done, failure) -> join(starting));
	}

	private void join(MemberRegistration starting) {
		if (this.presence == starting) {
			var unused = starting.start().whenComplete((done, failure) -> {
				if (failure != null) {
					endIfOrphaned();
				}
			});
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
			log.error("This process stops, because its group has another process, or will have one");
			this.orphaned.run();
		}
	}

	public synchronized void stop() {
		this.running = false;
		this.drained = false;
		leave();
	}

	private void leave() {
		MemberRegistration leaving = this.presence;
		this.presence = null;
		if (leaving != null) {
			leaving.close(CLOSE_LIMIT);
		}
		if (this.sampler != null) {
			this.sampler.close();
			this.sampler = null;
		}
	}

	public synchronized void drain() {
		this.drained = true;
		leave();
	}

	public synchronized void undrain() {
		if (this.drained && this.running) {
			join();
		}
		this.drained = false;
	}

	public boolean isDrained() {
		return this.drained;
	}

	/** The process that registers. */
	public interface Registrant {

		String id();

		/** Whether a server has started it as the one process of an interpreter group. */
		boolean isStartedByServer();

		/** Its present record. Runs code of the application. */
		MemberRecord describe();

	}

}
