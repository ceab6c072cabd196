package io.submarine.cluster.internal.member;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.workbench.InterpreterStart;

/** A member without a process: its record and its heartbeats. */
public final class LivingMember implements AutoCloseable {

	public static final HeartbeatSettings SETTINGS = new HeartbeatSettings(Duration.ofMillis(300),
			Duration.ofSeconds(3), Duration.ofSeconds(5));

	private final MemberRegistration presence;

	private final CompletableFuture<Void> registered;

	private LivingMember(ClusterClient client, MemberRecord record) {
		this.presence = new MemberRegistration(client, () -> record, SETTINGS, () -> new byte[0], (lease, replaced) -> {
		});
		this.registered = this.presence.start().toCompletableFuture();
	}

	/** Registers, and waits until that is done. */
	public static LivingMember of(ClusterClient client, MemberRecord record) {
		LivingMember living = new LivingMember(client, record);
		living.registered.orTimeout(30, TimeUnit.SECONDS).join();
		return living;
	}

	/** Begins to register. */
	public static LivingMember joining(ClusterClient client, MemberRecord record) {
		return new LivingMember(client, record);
	}

	/** Begins to register as the process that a server has started. */
	public static LivingMember startedFor(ClusterClient client, InterpreterStart start) {
		return new LivingMember(client,
				MemberRecord.client(start.groupId())
					.reachedAt("127.0.0.1", 9000)
					.startedFor(start.server(), start.id(), start.token())
					.build(Map.of()));
	}

	public CompletableFuture<Void> registered() {
		return this.registered;
	}

	public long leaseId() {
		return this.presence.leaseId();
	}

	@Override
	public void close() {
		this.presence.close(Duration.ofSeconds(2));
	}

}
