package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.Transaction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.AdditionalAnswers;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

/**
 * Tests the lock protocol, in which an instance queues for a lock by storing an entry
 * called a ticket. Each {@link TicketLocks} represents one instance, and all instances
 * share one state machine.
 */
class TicketLocksTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	private final StateMachineClient client = new StateMachineClient(
			DefaultLimits.limits().toBuilder().setFeedMaxItems(50).build());

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private final TicketLocks a = process("a", Duration.ofHours(1));

	private final TicketLocks b = process("b", Duration.ofHours(1));

	@AfterEach
	void stop() {
		this.threads.shutdownNow();
		this.client.stop();
	}

	private TicketLocks process(String id, Duration ttl) {
		return new TicketLocks(this.client, () -> id, ttl, LONG, (event) -> {
		});
	}

	/**
	 * Returns lock calls whose tasks are scheduled in real time, but read the given
	 * clocks.
	 */
	private LockCalls callsWith(LongSupplier nanoTime, LongSupplier wallMillis) {
		Loop real = Scheduler.SYSTEM.newLoop("locks", this.client.ownTasks());
		Loop loop = mock(Loop.class, AdditionalAnswers.delegatesTo(real));
		doReturn(new Clock() {

			@Override
			public long nanoTime() {
				return nanoTime.getAsLong();
			}

			@Override
			public long wallMillis() {
				return wallMillis.getAsLong();
			}

		}).when(loop).clock();
		return new LockCalls(this.client, LONG, loop);
	}

	private List<String> queue(String name) {
		return this.a.tickets(name, false).getOrDefault(name, List.of()).stream().map(Ticket::holder).toList();
	}

	/** Requests the lock, and returns once the instance knows that it has to wait. */
	private CompletableFuture<HeldLock> waiting(TicketLocks locks, String name) {
		Waiter waiter = locks.queues.enqueue(new Waiter(name, Waiter.Kind.WAITING, ""));
		assertThat(waiter.answered).succeedsWithin(LONG);
		assertThat(waiter.result).isNotDone();
		return waiter.result;
	}

	private long leaseOf(String key) {
		return this.client.state().get(key).getLeaseId();
	}

	@Test
	void releaseFollowsTheEventsThatWereCommittedUnderTheLock() {
		ClusterLock lock = this.a.acquire("x");
		CompletableFuture<Boolean> sent = new CompletableFuture<>();
		this.client.precedence().eventQueued(sent);
		var _ = ((HeldLock) lock).release();
		// The loop handles this request after the release.
		this.a.acquire("y").detach();
		assertThat(queue("x")).containsExactly("a");
		sent.complete(true);
		assertThat(queue("x")).isEmpty();
	}

	@Test
	void lockIsExclusiveAndTheNextHolderGetsALargerFencingToken() {
		ClusterLock first = this.a.acquire("x");
		assertThat(first.isHeld()).isTrue();
		assertThat(this.b.tryAcquire("x", Duration.ZERO)).isNull();
		assertThat(this.a.tryAcquire("x", Duration.ZERO)).as("not reentrant").isNull();
		first.close();
		assertThat(first.isHeld()).isFalse();
		ClusterLock second = this.b.tryAcquire("x", Duration.ZERO);
		assertThat(second.token()).isGreaterThan(first.token());
		first.close();
		assertThat(queue("x")).containsExactly("b");
	}

	@Test
	void acquisitionIsRetriedAfterAnInternalError() {
		AtomicBoolean failed = new AtomicBoolean();
		// The member ID is read by the step that stores the ticket.
		TicketLocks failing = new TicketLocks(this.client, () -> {
			if (!failed.getAndSet(true)) {
				throw new OutOfMemoryError("of the test");
			}
			return "failing";
		}, Duration.ofHours(1), LONG, (event) -> {
		});
		assertThat(failing.acquire("x").isHeld()).isTrue();
		assertThat(queue("x")).containsExactly("failing");
	}

	@Test
	void lockClosedByAnotherThreadIsNoLongerTrackedForTheAcquiringThread() {
		ClusterLock lock = this.a.acquire("x");
		assertThat(ThreadLocks.all()).contains(lock);
		assertThat(this.threads.submit(lock::close)).succeedsWithin(LONG);
		assertThat(ThreadLocks.all()).doesNotContain(lock);
	}

	@Test
	void lockIsReleasedIfTheCallbackForItsAcquisitionFails() {
		this.a.onAcquired((lock) -> {
			throw new IllegalStateException("of the test");
		});
		assertThatIllegalStateException().isThrownBy(() -> this.a.acquire("x"));
		assertThat(queue("x")).isEmpty();
	}

	@Test
	void observerThatThrowsDoesNotLeakALock() {
		this.a.observe(mock(LockObserver.class, (call) -> {
			throw new IllegalStateException("of the test");
		}));
		this.a.acquire("x").close();
		assertThat(this.a.withLock("x", LONG, (lock) -> CompletableFuture.completedFuture("done")))
			.succeedsWithin(LONG);
		assertThat(queue("x")).isEmpty();
	}

	@Test
	void acquireAndReleaseWriteOnceEachAndAFailedTryAcquireWritesNothing() {
		this.a.acquire("other");
		List<Command.OperationCase> commands = new CopyOnWriteArrayList<>();
		this.client.beforeApply((command) -> commands.add(command.getOperationCase()));
		ClusterLock lock = this.a.acquire("x");
		assertThat(this.b.tryAcquire("x", Duration.ZERO)).isNull();
		lock.close();
		assertThat(commands).containsExactly(Command.OperationCase.PUT, Command.OperationCase.DELETE);
		assertThat(this.client.openFeeds()).isZero();
	}

	@Test
	void threadsOfAnInstanceShareOneQueuePositionAndInstancesTakeTurns() {
		ClusterLock holder = this.a.acquire("x");
		var b1 = waiting(this.b, "x");
		var b2 = waiting(this.b, "x");
		var b3 = waiting(this.b, "x");
		var c = waiting(process("c", LONG), "x");
		assertThat(queue("x")).containsExactly("a", "b", "c");
		List<CompletableFuture<HeldLock>> order = new ArrayList<>(List.of(b1, c, b2, b3));
		while (!order.isEmpty()) {
			holder.close();
			holder = order.remove(0).join();
			assertThat(order).noneMatch(Future::isDone);
		}
	}

	@Test
	void cancelingAWaiterDoesNotGrantAHeldLockToTheNextWaiter() {
		ClusterLock holder = this.a.acquire("x");
		Waiter middle = this.b.queues.enqueue(new Waiter("x", Waiter.Kind.WAITING, ""));
		middle.answered.join();
		var last = waiting(process("c", LONG), "x");
		var _ = this.b.queues.cancel(middle);
		await().until(() -> queue("x").equals(List.of("a", "c")));
		assertThat(last).isNotDone();
		int reads = this.client.queries().size();
		holder.close();
		assertThat(last).succeedsWithin(LONG);
		assertThat(this.client.queries()).as("a hand-over needs no read").hasSize(reads);
	}

	@Test
	void canceledWaiterPassesItsQueuePositionToTheNextThreadOfItsInstance() {
		ClusterLock holder = this.a.acquire("x");
		Waiter first = this.b.queues.enqueue(new Waiter("x", Waiter.Kind.WAITING, ""));
		var second = waiting(this.b, "x");
		var later = waiting(process("c", LONG), "x");
		var _ = this.b.queues.cancel(first);
		holder.close();
		assertThat(second).succeedsWithin(LONG);
		assertThat(later).isNotDone();
	}

	@Test
	void tryAcquireTimeoutAppliesOnlyWhileTheLockIsHeldElsewhere() {
		assertThat(this.a.tryAcquire("x", Duration.ofNanos(1))).isNotNull();
		assertThat(this.a.tryAcquire("y", Duration.ofSeconds(Long.MAX_VALUE))).isNotNull();
		assertThat(this.b.tryAcquire("x", Duration.ofSeconds(Long.MIN_VALUE))).isNull();
		long begun = System.nanoTime();
		assertThat(this.b.tryAcquire("x", Duration.ofMillis(100))).isNull();
		assertThat(System.nanoTime() - begun).isGreaterThanOrEqualTo(100_000_000);
		await().until(() -> queue("x").equals(List.of("a")));
	}

	@Test
	void locksWhoseNamesShareAPrefixAreIndependent() {
		this.a.acquire("a/b");
		assertThat(List.of("a", "a/b/c", "a/bc", "a/b!", "x".repeat(400)))
			.allMatch((name) -> this.b.tryAcquire(name, Duration.ZERO) != null);
	}

	@Test
	void emptyLockOrElectionNameIsRejected() {
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.a.acquire(""))
			.withMessageContaining("at least one character");
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.a.election(""));
		assertThat(this.client.state().revision()).isZero();
	}

	@Test
	void longNamesAndNamesWithSpecialCharactersIdentifyDistinctLocks() {
		List<String> names = List.of("a", "a/", "a//b", "a/b", "a__b", "!a", "a/!1-1", "a\n", " ", "\ud800", "\ud801",
				"é".repeat(201), "é".repeat(202), Ticket.storedName("!a"));
		for (String name : names) {
			assertThat(this.a.tryAcquire(name, Duration.ZERO)).as(name).isNotNull();
			assertThat(this.b.tryAcquire(name, Duration.ZERO)).as(name).isNull();
			assertThat(this.b.holder(name)).contains("a");
		}
		assertThat(this.a.tickets("", false)).hasSameSizeAs(names).containsKey("a/b");
		assertThat(Ticket.storedName("a//b")).matches("!a__b-[0-9a-f]{64}");
	}

	@Test
	void transactionConditionalOnTheLockKeyFailsAfterTheLockIsReleased() {
		ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);
		ClusterLock lock = this.a.acquire("x");
		metadata.commit(Transaction.when(lock.key()).isPresent().thenPut("k", 1));
		lock.close();
		this.a.acquire("x");
		assertThatNotApplied(Reason.CONDITION_FAILED)
			.isThrownBy(() -> metadata.commit(Transaction.when(lock.key()).isPresent().thenPut("k", 2)));
	}

	@Test
	void lockWithACallbackThatIsRenewedTooLateIsLostButBlocksWaitersUntilClosed() {
		TicketLocks quick = process("quick", Duration.ofSeconds(2));
		ClusterLock lock = quick.acquire("x");
		var sameProcess = waiting(quick, "x");
		CompletableFuture<Void> told = new CompletableFuture<>();
		lock.onLost(() -> told.complete(null));
		// The cluster confirms each renewal, but too late.
		this.client.beforeKeepAlive(told::join);
		assertThat(told).succeedsWithin(LONG);
		await().until(() -> queue("x").equals(List.of("quick", "quick")));
		assertThat(lock.isHeld()).isFalse();
		assertThat(sameProcess).isNotDone();
		assertThat(quick.lostCount()).isOne();
		assertThat(quick.heldCount()).isZero();
		lock.close();
		assertThat(sameProcess.join().token()).isGreaterThan(lock.token());
	}

	@Test
	void waiterWhoseLeaseExpiredDuringAPauseRequeuesInsteadOfTakingTheFreedLock() {
		TicketLocks paused = process("paused", Duration.ofSeconds(2));
		ClusterLock witness = paused.acquire("witness");
		ClusterLock holder = this.a.acquire("x");
		var waiter = waiting(paused, "x");
		var next = waiting(this.b, "x");
		CompletableFuture<Void> resumed = new CompletableFuture<>();
		this.client.ownTasks().execute(resumed::join);
		this.client.expire(leaseOf(holder.key()));
		await().until(() -> !witness.isHeld());
		this.client.expire(leaseOf(witness.key()));
		resumed.complete(null);
		assertThat(next).succeedsWithin(LONG);
		assertThat(waiter).isNotDone();
		next.join().close();
		assertThat(waiter).succeedsWithin(LONG);
	}

	@Test
	void lockIsNotHeldWhenTheWallClockJumpsPastItsTtlAsAfterAMachineSuspend() {
		AtomicLong wall = new AtomicLong();
		TicketLocks laptop = new TicketLocks(callsWith(System::nanoTime, wall::get), () -> "laptop",
				Duration.ofHours(1), (event) -> {
				});
		ClusterLock lock = laptop.acquire("x");
		wall.set(-Duration.ofHours(1).toMillis());
		assertThat(lock.isHeld()).as("after the clock was set back").isTrue();
		wall.set(Duration.ofHours(1).toMillis());
		assertThat(lock.isHeld()).isFalse();
	}

	@ParameterizedTest
	@ValueSource(strings = { "at once", "while it follows the feed", "in a gap of the feed" })
	void holderIsNotifiedOfTheLossWhenItsLockEntryIsDeleted(String when) {
		// The clocks almost stand still, so the lock cannot be lost through a timeout.
		AtomicLong nanos = new AtomicLong();
		ClusterLock lock = new TicketLocks(callsWith(nanos::get, () -> 0), () -> "holder", Duration.ofSeconds(1),
				(event) -> {
				})
			.acquire("x");
		nanos.set(LockTurn.BRIEF_HOLD.toNanos());
		CompletableFuture<Void> told = new CompletableFuture<>();
		lock.onLost(() -> told.complete(null));
		if (when.startsWith("while")) {
			await().until(() -> this.client.openFeeds() == 1);
		}
		CompletableFuture<Void> resumed = new CompletableFuture<>();
		this.client.ownTasks().execute(resumed::join);
		this.client.apply(
				Command.newBuilder().setReservedKeys(true).setDelete(Delete.newBuilder().setKey(lock.key())).build());
		if (when.contains("gap")) {
			ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);
			IntStream.range(0, 1000).forEach((i) -> metadata.put("k", i));
		}
		resumed.complete(null);
		assertThat(told).succeedsWithin(LONG);
		assertThat(lock.isHeld()).isFalse();
	}

	@Test
	void waiterRejoinsTheQueueWhenItsLeaseExpires() {
		ClusterLock other = this.b.acquire("other");
		ClusterLock holder = this.a.acquire("x");
		var waiter = waiting(this.b, "x");
		this.client.expire(leaseOf(other.key()));
		await().until(() -> queue("x").equals(List.of("a", "b")));
		assertThat(other.isHeld()).isFalse();
		holder.close();
		assertThat(waiter.join().isHeld()).isTrue();
	}

	@Test
	void waiterDetectsAReleaseMissedDuringAChangeFeedGap() {
		ClusterLock first = this.a.acquire("x");
		ClusterLock other = process("c", LONG).acquire("other");
		var waiter = waiting(this.b, "x");
		await().until(() -> this.client.openFeeds() == 1);
		CompletableFuture<Void> resumed = new CompletableFuture<>();
		this.client.ownTasks().execute(resumed::join);
		// The subscription has requested only one chunk. This change fills that chunk, so
		// later changes are not delivered yet.
		this.client.expire(leaseOf(other.key()));
		ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);
		metadata.put("k", 0);
		this.client.expire(leaseOf(first.key()));
		IntStream.range(0, 1000).forEach((i) -> metadata.put("k", i));
		int reads = this.client.queries().size();
		resumed.complete(null);
		assertThat(waiter).succeedsWithin(LONG);
		assertThat(this.client.queries()).hasSize(reads + 1);
	}

	@Test
	void waitersKeepTheirOrderWhenTheLockQueueSpansSeveralPages() {
		long lease = MetadataTemplates.of(this.client).leases().grant(LONG);
		IntStream.range(0, 1500)
			.forEach((i) -> this.client.apply(Command.newBuilder()
				.setReservedKeys(true)
				.setPut(Put.newBuilder()
					.setKey(Ticket.prefixOf("x") + "0-" + i)
					.setValue(Ticket.value("lock", "many", "", Instant.EPOCH))
					.setLeaseId(lease))
				.build()));
		var first = waiting(this.a, "x");
		var second = waiting(this.b, "x");
		this.client.expire(lease);
		assertThat(first).succeedsWithin(LONG);
		assertThat(queue("x")).containsExactly("a", "b");
		assertThat(second).isNotDone();
	}

	@Test
	void lockThatWasAcquiredJustBeforeARenewalOpensNoSubscription() {
		Duration renewal = Duration.ofMinutes(10);
		try (SteppedLocks cluster = new SteppedLocks()) {
			TicketLocks locks = cluster.newInstance("a");
			locks.acquire("x").close();
			cluster.advance(renewal.minusMillis(1));
			ClusterLock lock = locks.acquire("x");
			cluster.advance(Duration.ofMillis(1));
			locks.acquire("y").close();
			assertThat(cluster.client.openFeeds()).isZero();
			cluster.advance(renewal);
			await().until(() -> cluster.client.openFeeds() == 1);
			assertThat(lock.isHeld()).isTrue();
		}
	}

	@Test
	void waitersShareOneFeedSubscriptionThatClosesWhenNoLongerNeeded() {
		TicketLocks waiter = process("waiter", Duration.ofSeconds(6));
		List<ClusterLock> held = IntStream.range(0, 300).mapToObj((i) -> this.a.acquire("x" + i)).toList();
		var waits = IntStream.range(0, 300).mapToObj((i) -> waiting(waiter, "x" + i)).toList();
		assertThat(this.client.openFeeds()).isOne();
		held.forEach(ClusterLock::close);
		waits.forEach((wait) -> wait.join().close());
		await().until(() -> this.client.openFeeds() == 0);
	}

	/**
	 * Runs random operations on three instances, and compares the results with a simple
	 * FIFO queue.
	 */
	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3, 4, 5, 6, 7, 8, 9, 10 })
	void onlyTheHeadOfTheQueueHoldsTheLockUnderRandomCancellationsAndCrashes(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		Map<String, TicketLocks> processes = new HashMap<>();
		Map<String, Waiter> line = new LinkedHashMap<>();
		HeldLock last = null;
		for (int step = 0; step < 200; step++) {
			String id = "p" + random.nextInt(3);
			TicketLocks locks = processes.computeIfAbsent(id, (absent) -> process(id, Duration.ofHours(1)));
			Waiter leaving = line.remove(id);
			if (leaving == null) {
				line.put(id, locks.queues.enqueue(new Waiter("x", Waiter.Kind.WAITING, "")));
				line.get(id).answered.join();
			}
			else if (random.nextBoolean()) {
				var _ = locks.queues.cancel(leaving);
			}
			else {
				long lease = leaseOf(locks.tickets("x", false).get("x").get(queue("x").indexOf(id)).key());
				processes.remove(id).stop();
				this.client.expire(lease);
			}
			await("step " + step).pollInSameThread()
				.pollDelay(Duration.ZERO)
				.pollInterval(Duration.ofMillis(1))
				.until(() -> queue("x").equals(List.copyOf(line.keySet())));
			HeldLock holder = line.isEmpty() ? last : line.values().iterator().next().result.join();
			assertThat(line.values().stream().skip(1)).noneMatch((waiter) -> waiter.result.isDone());
			if (last != null && holder != last) {
				assertThat(last.isHeld()).isFalse();
				assertThat(holder.token()).isGreaterThan(last.token());
			}
			last = holder;
		}
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void failedReleaseIsLoggedWithItsCauseAndRetried(CapturedOutput log) {
		ClusterLock lock = this.a.acquire("x");
		this.client.failNext(() -> new NotAppliedException(Reason.SERVER_UNAVAILABLE, "the disk is full", null));
		lock.close();
		assertThat(log).containsPattern("release of lock 'x'.*: the disk is full");
		await().until(() -> queue("x").isEmpty());
	}

	@Test
	void closeWaitsForARunningOnLostCallbackUnlessCalledFromThatCallback() {
		ClusterLock slow = this.a.acquire("slow");
		ClusterLock own = this.a.acquire("own");
		ClusterLock closed = this.a.acquire("closed");
		List<String> ran = new CopyOnWriteArrayList<>();
		CompletableFuture<Void> finish = new CompletableFuture<>();
		slow.onLost(() -> {
			ran.add("slow");
			finish.join();
		});
		own.onLost(() -> {
			throw new IllegalStateException("stops no other task");
		});
		own.onLost(() -> {
			own.close();
			ran.add("own");
		});
		closed.onLost(() -> ran.add("closed"));
		closed.close();
		this.a.stop();
		await().until(() -> ran.size() == 2);
		Future<?> closing = this.threads.submit(slow::close);
		assertThat(closing).failsWithin(Duration.ofMillis(100));
		assertThat(queue("slow")).hasSize(1);
		own.onLost(() -> ran.add("after close"));
		finish.complete(null);
		assertThat(closing).succeedsWithin(LONG);
		assertThat(ran).containsExactlyInAnyOrder("slow", "own");
	}

	@Test
	void interruptedThreadCanReleaseItsLockAndStaysInterrupted() {
		ClusterLock lock = this.a.acquire("x");
		Thread.currentThread().interrupt();
		lock.close();
		assertThat(Thread.interrupted()).isTrue();
		assertThat(this.client.state().get(lock.key())).isNull();
	}

	@Test
	void shutdownFailsWaitersAndRevokesTheLeaseOnlyIfAllLocksAreClosed() {
		ClusterLock open = this.a.acquire("x");
		long kept = leaseOf(open.key());
		var waiter = waiting(this.b, "x");
		this.a.stop();
		this.b.stop();
		assertThat(waiter).isCompletedExceptionally();
		assertThat(open.isHeld()).isFalse();
		assertThatNotApplied(Reason.SERVER_UNAVAILABLE).isThrownBy(() -> this.b.acquire("y"));
		this.client.stop();
		assertThat(this.client.state().leaseIds()).containsExactly(kept);
		assertThat(this.client.state().get(open.key())).isNotNull();
	}

	@Test
	void fullStoreFailsANewAcquireWhileAnExistingWaiterKeepsRetrying() {
		ClusterLock holder = this.a.acquire("x");
		var waiter = waiting(this.a, "x");
		AtomicInteger refused = new AtomicInteger();
		this.client.beforeApply((command) -> {
			if (command.hasPut() || command.hasTransaction()) {
				refused.incrementAndGet();
				throw new NotAppliedException(Reason.STORE_FULL, "the store is full", null);
			}
		});
		assertThatNotApplied(Reason.STORE_FULL).isThrownBy(() -> this.a.acquire("y"))
			.withMessage("Lock 'y' was not acquired. Cause: the store is full");
		holder.close();
		await().until(() -> refused.get() > 2);
		this.client.beforeApply(null);
		assertThat(waiter).succeedsWithin(LONG);
	}

}
