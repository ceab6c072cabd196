package io.submarine.cluster.internal.member;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.workbench.InterpreterStart;

/** Registers a member and sends its heartbeats, without starting a separate process. */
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

	/** Registers a member, and waits until the registration is complete. */
	public static LivingMember of(ClusterClient client, MemberRecord record) {
		LivingMember living = new LivingMember(client, record);
		living.registered.orTimeout(30, TimeUnit.SECONDS).join();
		return living;
	}

	/** Starts to register a member, without waiting. */
	public static LivingMember joining(ClusterClient client, MemberRecord record) {
		return new LivingMember(client, record);
	}

	/**
	 * Starts to register a member as the process that a server has launched, without
	 * waiting.
	 */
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
