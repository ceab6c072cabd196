package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.internal.member.FeedClusterMembers;
import io.submarine.cluster.internal.member.HeartbeatSettings;
import io.submarine.cluster.internal.member.MemberRecord;
import io.submarine.cluster.internal.member.MemberRegistration;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.metadata.ClusterLease;
import io.submarine.cluster.metadata.LeaseRequests;
import org.jspecify.annotations.Nullable;

/**
 * Holds a lease, renews other leases at the last moment, and keeps the process registered
 * as a member.
 */
final class LeaseWorkload implements Workload {

	private final SimulatedProcess process;

	private final History history;

	private final MemberRegistration registration;

	private final FeedClusterMembers directory;

	private @Nullable ClusterLease held;

	private boolean requested;

	private boolean reportedLost;

	private boolean seenLost;

	private long shortLease;

	private @Nullable ClusterState checked;

	private boolean heldHasEnded;

	private long incarnation;

	private boolean incarnationHasEnded;

	LeaseWorkload(SimulatedProcess process) {
		this.process = process;
		this.history = process.history;
		MemberRecord record = new MemberRecord(MemberKeys.PREFIXES.get(0) + process.name, ByteString.copyFromUtf8("{}"),
				null);
		this.registration = new MemberRegistration(process.client, () -> record, HeartbeatSettings.DEFAULT,
				() -> new byte[0], (lost, replaced) -> process.note("is not a member, replaced: " + replaced));
		this.directory = new FeedClusterMembers(process.client, () -> process.name, SimulatedProcess.LIMIT,
				SimulatedProcess.LIMIT);
	}

	void start() {
		this.directory.start();
		var _ = this.registration.start();
	}

	/**
	 * Returns the ID of a lease that may already have expired, or 0 if there is none.
	 */
	long anyLease() {
		return (this.held != null && this.process.random.nextBoolean()) ? this.held.id() : this.shortLease;
	}

	@Override
	public void act() {
		if (!this.requested && (this.held == null || this.reportedLost)) {
			hold();
		}
		else {
			Duration ttl = this.process.upTo(1_000).plusMillis(300);
			Command grant = Command.newBuilder()
				.setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(ttl.toMillis()))
				.build();
			this.process.expect(this.process.client.write("grant", grant, SimulatedProcess.LIMIT), (reply) -> {
				this.shortLease = reply.getLease().getId();
				renewLate(this.shortLease, ttl, 2);
			});
		}
	}

	/** Renews a lease just when it expires, so that the renewal races with the expiry. */
	private void renewLate(long lease, Duration ttl, int renewals) {
		this.process.loop.schedule(() -> this.process
			.expect(this.process.client.keepAlive(List.of(lease), SimulatedProcess.LIMIT), (ttls) -> {
				if (ttls.get(0) > 0 && renewals > 1) {
					renewLate(lease, ttl, renewals - 1);
				}
			}), ttl.minusMillis(200).plus(this.process.upTo(800)));
	}

	private void hold() {
		this.requested = true;
		this.process.expect(LeaseRequests.hold(this.process.client, this.process.upTo(4_000).plusSeconds(2)), 2,
				(lease) -> {
					this.process.note("holds lease " + lease.id());
					this.requested = false;
					this.held = lease;
					this.reportedLost = false;
					this.seenLost = false;
					this.checked = null;
					lease.onLost(() -> this.reportedLost = true);
				}, (failure) -> this.requested = false);
	}

	@Override
	@SuppressWarnings("ReferenceEquality") // Comparing the contents would be slow.
	public void check() {
		ClusterState state = this.history.current().state;
		if (state != this.checked || this.incarnation != this.registration.leaseId()) {
			this.checked = state;
			this.incarnation = this.registration.leaseId();
			this.heldHasEnded = this.held != null && this.history.hasEnded(this.held.id());
			this.incarnationHasEnded = this.incarnation != 0 && this.history.hasEnded(this.incarnation);
		}
		if (this.held != null) {
			boolean trusted = this.held.isHeld();
			this.history.check(!trusted || !this.heldHasEnded, "a lease is held that has ended", this.process.name);
			this.history.check(!trusted || !this.seenLost, "a lost lease is held again", this.process.name);
			this.seenLost = !trusted;
		}
		this.history.check(!this.incarnationHasEnded || !this.registration.isRegistered(),
				"a removed member is treated as registered", this.process.name);
	}

	@Override
	public void checkRecovered() {
		ClusterState state = this.history.current().state;
		this.history.check(
				this.held == null
						|| this.reportedLost != (state.leaseTtlMillis(this.held.id()) > 0 && this.held.isHeld()),
				"a lease is neither held nor reported as lost", this.process.name);
		for (long lease : state.leaseIds()) {
			this.history.check(state.leaseTtlMillis(lease) > LockWorkload.TTL.toMillis()
					|| this.history.lease(lease).promisedUntil.plusSeconds(10).compareTo(this.history.now()) > 0,
					"a lease that is not renewed does not expire", lease);
		}
		this.history.check(this.registration.isRegistered(), "a process is not a member", this.process.name);
		History.require(this.directory.revision() > 0, "the members were not read", this.process.name);
		List<ClusterMember> known = this.directory.list();
		this.history.check(
				known.size() == Simulation.PROCESSES.size() && known.stream()
					.allMatch((member) -> state.leaseTtlMillis(member.incarnation()) > 0
							&& member.state() == ClusterMember.State.UP),
				"the directory differs from the store", this.process.name, known);
	}

}
