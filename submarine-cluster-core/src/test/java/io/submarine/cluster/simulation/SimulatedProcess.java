package io.submarine.cluster.simulation;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.client.TestSettings;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.concurrent.SimulatedScheduler;
import io.submarine.cluster.internal.discovery.FeedClusterDirectory;
import io.submarine.cluster.internal.lock.LockRequest;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.metadata.MetadataTemplates;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.registration.HeartbeatSettings;
import io.submarine.cluster.internal.registration.MemberRecord;
import io.submarine.cluster.internal.registration.MemberRegistration;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.metadata.ClusterLease;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.LeaseRequests;
import io.submarine.cluster.metadata.MetadataSerializer;
import io.submarine.cluster.metadata.Watch;
import org.jspecify.annotations.Nullable;

/** An application with the real client, which checks what that client tells it. */
final class SimulatedProcess {

	private static final Duration LIMIT = Duration.ofSeconds(5);

	/** A time limit is checked every 10 ms. */
	private static final Duration LATE = LIMIT.plusMillis(20);

	private static final Duration TTL = Duration.ofSeconds(6);

	private static final MetadataSerializer SERIALIZER = new JsonMetadataSerializer();

	final String name;

	final SimulatedScheduler scheduler;

	final SimulatedNetwork network;

	final RoutedClusterClient client;

	/** The last lock whose ticket this process has tried to delete. */
	@Nullable ClusterLock sabotaged;

	private final SimulatedCluster cluster;

	private final History history;

	private final RandomGenerator random;

	private final Loop loop;

	private final TicketLocks locks;

	private final MemberRegistration registration;

	private final FeedClusterDirectory directory;

	private final Watch watch;

	private final Map<String, String> watched = new TreeMap<>();

	private boolean watchedChanged;

	private long checkedRevision;

	private @Nullable ClusterState checkedState;

	private long checkedLease;

	private long checkedIncarnation;

	private boolean leaseEnded;

	private boolean incarnationEnded;

	private int writes;

	private int lastConfirmed;

	private @Nullable ClusterState lastWritten;

	/** Calls without an outcome. */
	private int pending;

	private @Nullable LockRequest request;

	private @Nullable ClusterLock lock;

	private boolean lockReportedLost;

	private @Nullable ClusterLease lease;

	private boolean leaseReportedLost;

	SimulatedProcess(String name, SimulatedScheduler time, SimulatedCluster cluster, History history) {
		this.name = name;
		this.cluster = cluster;
		this.history = history;
		this.scheduler = time.newProcess();
		this.random = time.newRandom();
		this.loop = this.scheduler.newLoop(name);
		this.network = new SimulatedNetwork(cluster, this.loop, time.newLoop("network"), time.newRandom());
		ClientSettings settings = TestSettings
			.of(SimulatedCluster.NAME, name, cluster.servers.stream().map((server) -> server.address).toList())
			.sessionTtl(Duration.ofSeconds(9))
			.maxPending(8)
			.build();
		this.client = new RoutedClusterClient(settings, this.network, null, this.scheduler);
		this.locks = new TicketLocks(this.client, () -> name, TTL, LIMIT, (event) -> {
		});
		this.watch = MetadataTemplates.of(this.client, SERIALIZER, LIMIT)
			.watch(History.PREFIX, byte[].class, (change) -> {
				this.watchedChanged = true;
				change.entry()
					.ifPresentOrElse(
							(entry) -> this.watched.put(change.key(),
									new String(entry.value(), StandardCharsets.UTF_8)),
							() -> this.watched.remove(change.key()));
			});
		MemberRecord record = new MemberRecord(MemberKeys.PREFIXES.get(0) + name, ByteString.copyFromUtf8("{}"), null);
		this.registration = new MemberRegistration(this.client, () -> record, HeartbeatSettings.DEFAULT,
				() -> new byte[0], (lost, replaced) -> note("is no member, replaced: " + replaced));
		this.directory = new FeedClusterDirectory(this.client, () -> name, LIMIT, LIMIT);
		this.client.start();
		this.directory.start();
		var unused = this.registration.start();
	}

	private void note(String event) {
		this.history.note(this.name + " " + event);
	}

	/** Does something at random, unless this process is paused. */
	void act() {
		if (this.scheduler.isPaused()) {
			return;
		}
		switch (this.random.nextInt(10)) {
			case 0, 1, 2 -> IntStream.range(0, this.random.nextInt(1, 4)).forEach((i) -> {
				var unused = put();
			});
			case 3 -> expect(
					this.client.write("delete",
							Command.newBuilder().setDelete(Delete.newBuilder().setKey(anyKey())).build(), LIMIT),
					(reply) -> {
					});
			case 4 -> read();
			case 5 -> holdLease();
			case 6, 7 -> requestLock(this.random.nextInt(4) > 0);
			default -> {
				if (this.random.nextBoolean()) {
					releaseLock();
				}
			}
		}
	}

	private String anyKey() {
		return History.PREFIX + this.random.nextInt(4);
	}

	/**
	 * Checks that a call ends in time, and only with a failure that says what happened.
	 */
	private <T> void expect(CompletableFuture<T> call, Consumer<T> answered) {
		this.pending++;
		this.loop.schedule(() -> this.loop.schedule(
				() -> History.check(call.isDone(), "a call outlasts its time limit", this.name), LATE.minus(LIMIT)),
				LIMIT);
		// On the loop, since a future would swallow a failed check.
		var unused = call.whenComplete((value, failure) -> this.loop.execute(() -> {
			this.pending--;
			if (failure == null) {
				answered.accept(value);
			}
			else {
				History.check(failure instanceof ClusterException, "a call fails without an outcome", failure);
			}
		}));
	}

	CompletableFuture<Reply> put() {
		int number = ++this.writes;
		String value = this.name + "-" + number;
		CompletableFuture<Reply> put = this.client.write("put",
				Command.newBuilder()
					.setPut(Put.newBuilder().setKey(anyKey()).setValue(ByteString.copyFromUtf8(value)))
					.build(),
				LIMIT);
		expect(put, (reply) -> checkOrder(number, this.history.confirmed(value, reply.getRevision())));
		var unused = put.whenComplete((reply, failure) -> this.loop.execute(() -> {
			note("wrote " + value + ": " + ((failure != null) ? failure.getClass().getSimpleName() : "confirmed"));
			if (failure instanceof NotAppliedException) {
				this.history.reportedAsNotApplied(value);
			}
			else if (failure instanceof OutcomeUnknownException unknown && unknown.request() != null) {
				expect(this.client.resubmit(unknown.request(), LIMIT),
						(again) -> this.history.confirmed(value, again.getRevision()));
			}
		}));
		return put;
	}

	private void checkOrder(int number, ClusterState written) {
		if (this.lastWritten != null && this.lastWritten.dataSet() == written.dataSet()) {
			History.check((number > this.lastConfirmed) == (written.revision() > this.lastWritten.revision()),
					"writes are applied in another order", this.name, number, this.lastConfirmed);
		}
		this.lastConfirmed = number;
		this.lastWritten = written;
	}

	private void read() {
		ClusterState before = this.cluster.committed();
		expect(this.client.query("get", Query.newBuilder().setGet(Get.newBuilder().setKey(anyKey())).build(), LIMIT),
				(reply) -> History.check(
						reply.getDataSet() != before.dataSet() || reply.getRevision() >= before.revision(),
						"a read is stale", this.name));
	}

	private void holdLease() {
		if (this.lease == null || this.leaseReportedLost) {
			expect(LeaseRequests.hold(this.client, TTL), (held) -> {
				this.lease = held;
				this.leaseReportedLost = false;
				held.onLost(() -> this.leaseReportedLost |= held == this.lease);
			});
		}
	}

	void requestLock(boolean wait) {
		if (this.request != null) {
			return;
		}
		LockRequest asked = new LockRequest(this.locks, "x", wait);
		this.request = asked;
		var unused = asked.result().whenComplete((granted, failure) -> this.loop.execute(() -> {
			if (this.request == asked && granted == null) {
				releaseLock();
			}
			else if (this.request == asked) {
				note("holds " + granted);
				this.lock = granted;
				this.lockReportedLost = false;
				granted.onLost(() -> this.lockReportedLost |= granted == this.lock);
			}
		}));
	}

	void releaseLock() {
		if (this.request != null) {
			this.request.end();
			this.request = null;
			this.lock = null;
		}
	}

	/** Deletes the ticket of its lock without releasing it. No other process may. */
	void deleteTicket() {
		ClusterLock held = heldLock();
		if (held != null) {
			this.sabotaged = held;
			expect(this.client.write("delete",
					Command.newBuilder()
						.setReservedKeys(true)
						.setDelete(Delete.newBuilder().setKey(held.key()))
						.build(),
					LIMIT), (reply) -> {
					});
		}
	}

	/** The lock that this process would act on now. */
	@Nullable ClusterLock heldLock() {
		return (this.lock != null && !this.scheduler.isPaused() && this.lock.isHeld()) ? this.lock : null;
	}

	/** What holds after each step. */
	void check() {
		if (this.scheduler.isPaused()) {
			return;
		}
		ClusterState state = this.cluster.committed();
		long leaseId = (this.lease != null) ? this.lease.id() : 0;
		long incarnation = this.registration.leaseId();
		// Few steps change one of these.
		if (state != this.checkedState || leaseId != this.checkedLease || incarnation != this.checkedIncarnation) {
			this.checkedState = state;
			this.checkedLease = leaseId;
			this.checkedIncarnation = incarnation;
			this.leaseEnded = leaseId != 0 && this.history.hasEnded(leaseId, state);
			this.incarnationEnded = incarnation != 0 && this.history.hasEnded(incarnation, state);
		}
		if (this.leaseEnded) {
			History.check(!this.lease.isHeld(), "a lease is held that has ended", this.name);
		}
		if (this.incarnationEnded) {
			History.check(!this.registration.isRegistered(), "a removed member counts as registered", this.name);
		}
		long revision = this.watch.revision();
		if (revision > 0 && (this.watchedChanged || revision != this.checkedRevision)) {
			History.check(this.history.had(this.watched, revision), "a watch differs from the store", this.name,
					revision, this.watched);
			this.watchedChanged = false;
			this.checkedRevision = revision;
		}
	}

	/** What holds when there has been no fault for a while. */
	void checkRecovered(int members) {
		ClusterState state = this.cluster.committed();
		History.check(this.pending == 0, "calls are pending", this.name);
		History.check(this.watched.equals(History.entries(state)), "a watch is behind", this.name, this.watched);
		History.check(this.lock == null || this.lock.isHeld() || this.lockReportedLost,
				"the loss of a lock is not reported", this.name);
		History.check(this.lock == null || !this.lock.isHeld() || state.get(this.lock.key()) != null,
				"the deletion of a ticket is not noticed", this.name);
		History.check(
				this.lease == null
						|| this.leaseReportedLost != (state.leaseTtlMillis(this.lease.id()) > 0 && this.lease.isHeld()),
				"a lease is neither held nor reported as lost", this.name);
		History.check(this.registration.isRegistered(), "a process is no member", this.name);
		History.check(this.directory.revision() > 0, "the members were not read", this.name);
		List<ClusterMember> known = this.directory.all();
		History.check(
				known.size() == members
						&& known.stream().allMatch((member) -> state.leaseTtlMillis(member.incarnation()) > 0),
				"the directory differs from the store", this.name, known);
	}

}
