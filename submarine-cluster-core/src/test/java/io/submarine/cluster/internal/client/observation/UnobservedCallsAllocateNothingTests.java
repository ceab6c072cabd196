package io.submarine.cluster.internal.client.observation;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import com.sun.management.ThreadMXBean;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.QueryReply;
import io.submarine.cluster.internal.protocol.Reply;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Measures the overhead of an observed client in allocated bytes, because timing is too
 * imprecise.
 */
class UnobservedCallsAllocateNothingTests {

	private static final int CALLS = 20_000;

	private static final Command PUT = Command.newBuilder().setPut(Put.newBuilder().setKey("a")).build();

	private static final Query QUERY = Query.getDefaultInstance();

	private static final Duration LIMIT = Duration.ofSeconds(1);

	private static final CompletableFuture<Reply> REPLY = CompletableFuture.completedFuture(Reply.getDefaultInstance());

	private static final CompletableFuture<QueryReply> ANSWER = CompletableFuture
		.completedFuture(QueryReply.getDefaultInstance());

	/**
	 * Prevents the JIT compiler from eliminating the argument array that each proxy call
	 * allocates.
	 */
	private static volatile Object @Nullable [] lastArguments;

	private final ClusterClient client = (ClusterClient) Proxy.newProxyInstance(getClass().getClassLoader(),
			new Class<?>[] { ClusterClient.class }, (proxy, method, arguments) -> {
				lastArguments = arguments;
				return switch (method.getName()) {
					case "write" -> REPLY;
					case "query" -> ANSWER;
					default -> "submarine-server";
				};
			});

	private final ObservationRegistry registry = ObservationRegistry.create();

	private final ObservedClient observed = new ObservedClient(this.client, this.registry);

	@Test
	void callsWithoutAHandlerAllocateNothing() {
		bytesOfCalls();
		bytesOfObservedCalls();
		// Allow less than one extra byte per call. Even a single extra object would take
		// 16 bytes.
		assertThat(bytesOfObservedCalls()).isLessThan(bytesOfCalls() + CALLS);
	}

	@Test
	void measurementDetectsAllocationsWhenAnObservationHandlerIsRegistered() {
		this.registry.observationConfig().observationHandler((ObservationHandler<?>) (context) -> true);
		assertThat(bytesOfObservedCalls()).isGreaterThan(bytesOfCalls() + 16L * CALLS);
	}

	private long bytesOfCalls() {
		long before = allocated();
		for (int i = 0; i < CALLS; i++) {
			assertSame(this.client.write("put", PUT, LIMIT), REPLY);
			assertSame(this.client.query("get", QUERY, LIMIT), ANSWER);
		}
		return allocated() - before;
	}

	private long bytesOfObservedCalls() {
		long before = allocated();
		for (int i = 0; i < CALLS; i++) {
			assertSame(this.observed.write("put", PUT, LIMIT), REPLY);
			assertSame(this.observed.query("get", QUERY, LIMIT), ANSWER);
		}
		return allocated() - before;
	}

	private static long allocated() {
		return ((ThreadMXBean) ManagementFactory.getThreadMXBean())
			.getThreadAllocatedBytes(Thread.currentThread().threadId());
	}

	// Compares the futures without AssertJ, whose allocations would distort the
	// measurement.
	@SuppressWarnings("ReferenceEquality")
	private void assertSame(CompletableFuture<?> actual, CompletableFuture<?> expected) {
		if (this.registry.isNoop() && actual != expected) {
			throw new AssertionError("not passed on as it is");
		}
	}

}
