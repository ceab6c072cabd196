package io.submarine.cluster.benchmark.product;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.member.HeartbeatSettings;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Heartbeat;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.support.concurrent.BackOff;

/**
 * The heartbeats of one idle process, which also renew the lease of its session. Sent on
 * the only thread of the swarm.
 */
final class SwarmMember {

	private static final int TIMEOUT_MILLIS = 2000;

	private static final long SHORTEST_PAUSE = Duration.ofMillis(100).toNanos();

	/**
	 * A session has a longer time to live than a member: every third heartbeat renews it.
	 */
	private static final int BEATS_PER_SESSION = 3;

	private final String key;

	private final long lease;

	private final long session;

	private final SwarmLink link;

	private final ScheduledExecutorService thread;

	private long number;

	private final BackOff backOff = new BackOff(HeartbeatSettings.DEFAULT.interval(), ThreadLocalRandom.current());

	private final AtomicBoolean inFlight = new AtomicBoolean();

	private final CompletableFuture<Void> confirmed = new CompletableFuture<>();

	private volatile boolean lost;

	private volatile long confirmedAt = System.nanoTime();

	SwarmMember(String key, long lease, long session, SwarmLink link, ScheduledExecutorService thread) {
		this.key = key;
		this.lease = lease;
		this.session = session;
		this.link = link;
		this.thread = thread;
	}

	/** Whether the cluster has removed it. */
	boolean isLost() {
		return this.lost;
	}

	/** Whether the cluster cannot have removed it. */
	boolean isRegistered() {
		return !this.lost && System.nanoTime() - this.confirmedAt < HeartbeatSettings.DEFAULT.timeout().toNanos();
	}

	/** Completes when the cluster has confirmed the first heartbeat. */
	CompletableFuture<Void> confirmed() {
		return this.confirmed;
	}

	/** Does nothing while a heartbeat is in flight, because clients combine messages. */
	void heartbeat(byte[] usage) {
		if (!this.inFlight.compareAndSet(false, true)) {
			return;
		}
		Duration interval = HeartbeatSettings.DEFAULT.interval();
		KeepAlive.Builder asked = KeepAlive.newBuilder()
			.addLeaseIds(this.lease)
			.addHeartbeats(Heartbeat.newBuilder()
				.setKey(this.key)
				.setLeaseId(this.lease)
				.setIntervalMillis((int) interval.toMillis())
				.setUsage(ByteString.copyFrom(usage)));
		if (this.number++ % BEATS_PER_SESSION == 0) {
			asked.addLeaseIds(this.session);
		}
		send(asked.build());
	}

	private void send(KeepAlive asked) {
		long sentAt = System.nanoTime();
		Connection to = this.link.present();
		AtomicBoolean ended = new AtomicBoolean();
		var _ = this.thread.schedule(() -> {
			if (ended.compareAndSet(false, true)) {
				again(asked);
			}
		}, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
		this.link.call(to, CallRequest.newBuilder().setTimeoutMillis(TIMEOUT_MILLIS).setKeepAlive(asked),
				new ReplyReceiver() {

					@Override
					public void onReply(CallReply reply) {
						if (ended.compareAndSet(false, true)) {
							answered(asked, reply, sentAt);
						}
					}

					@Override
					public void onFailure(LinkException failure) {
						if (ended.compareAndSet(false, true)) {
							SwarmMember.this.thread.execute(() -> SwarmMember.this.link.lost(to));
							again(asked);
						}
					}

				});
	}

	private void answered(KeepAlive asked, CallReply reply, long sentAt) {
		if (!reply.hasKeepAlive()) {
			again(asked);
			return;
		}
		this.backOff.succeeded();
		this.inFlight.set(false);
		if (reply.getKeepAlive().getTtlMillis(0) > 0) {
			this.confirmedAt = sentAt;
		}
		else {
			this.lost = true;
		}
		this.confirmed.complete(null);
	}

	/** Repeats the request at the same server, which may only be slow. */
	private void again(KeepAlive asked) {
		long pause = Math.max(SHORTEST_PAUSE, this.backOff.pause(System.nanoTime()));
		var _ = this.thread.schedule(() -> send(asked), pause, TimeUnit.NANOSECONDS);
	}

}
