package io.submarine.cluster.internal.client.observation;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.micrometer.common.KeyValues;
import io.micrometer.observation.GlobalObservationConvention;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.tck.TestObservationRegistry;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.metadata.AsyncClusterMetadataOperations;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.Transaction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.mockito.Mockito;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.backoff.FixedBackOff;

import static io.micrometer.observation.tck.TestObservationRegistryAssert.assertThat;
import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static io.submarine.cluster.NotApplied.notApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

/** Tests the Micrometer observations that the metadata and event templates record. */
class ObservedClientTests {

	private static final String READ = "submarine.cluster.client.read";

	private static final String WRITE = "submarine.cluster.client.write";

	private static final String PUBLISH = "submarine.cluster.event.publish";

	private static final ByteString A = ByteString.copyFromUtf8("\"a\"");

	private final TestObservationRegistry registry = TestObservationRegistry.create();

	private final StateMachineClient plain = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.plain, new JsonMetadataSerializer(),
			Duration.ofSeconds(30), this.registry);

	@AfterEach
	void stop() {
		this.plain.close();
	}

	@Test
	void eachWriteIsObservedWithItsOperationAndRevision() {
		long revision = this.metadata.put("notes/secret", "a").modRevision();
		assertWrite("put", revision);
		assertWrite("commit",
				this.metadata.commit(Transaction.when("notes/secret").isPresent().thenPut("notes/secret", "b"))
					.revision());
		this.metadata.delete("notes/secret");
		assertWrite("delete", this.plain.state().revision());
		this.metadata.leases().grant(Duration.ofMinutes(1));
		assertWrite("grant", this.plain.state().revision());
	}

	private void assertWrite(String operation, long revision) {
		assertThat(this.registry).hasObservationWithNameEqualTo(WRITE)
			.that()
			.hasBeenStarted()
			.hasBeenStopped()
			.doesNotHaveError()
			.hasContextualNameEqualTo("cluster " + operation)
			.hasLowCardinalityKeyValue("cluster", "submarine-server")
			.hasLowCardinalityKeyValue("operation", operation)
			.hasHighCardinalityKeyValue("revision", Long.toString(revision));
		keysAreNotObserved();
		this.registry.clear();
	}

	@Test
	void queuedWriteIsObservedUntilItIsCommitted() throws Exception {
		long revision = this.metadata.submit("notes/secret", "a").get(30, TimeUnit.SECONDS);
		assertWrite("submit", revision);
	}

	@Test
	void eachReadIsObservedWithItsConsistency() {
		this.metadata.get("notes/secret", String.class);
		assertRead("get", "LINEARIZABLE");
		this.metadata.list("notes/secret/", String.class);
		assertRead("list", "LINEARIZABLE");
	}

	@Test
	void listOfSeveralPagesIsObservedOnce() {
		for (int i = 0; i < 1_100; i++) {
			this.plain
				.apply(Command.newBuilder().setPut(Put.newBuilder().setKey("notes/secret/" + i).setValue(A)).build());
		}
		assertThat(this.metadata.list("notes/secret/", String.class).entries()).hasSize(1_100);
		assertRead("list", "LINEARIZABLE");
	}

	@Test
	void handlersRunOnlyOnTheCallingThreadAndOnCallbackThreads() {
		List<String> threads = new CopyOnWriteArrayList<>();
		recordThreadsOfStops(threads);
		// Delay each reply until the caller is waiting for it. A reply that has already
		// arrived is always processed by the caller.
		Thread caller = Thread.currentThread();
		this.plain.beforeApply((command) -> await().until(() -> caller.getState() == Thread.State.WAITING));
		this.metadata.put("notes/7", "a");
		this.metadata.leases().hold(Duration.ofHours(1));
		assertThat(threads).containsExactly(caller.getName(), caller.getName());
		threads.clear();
		this.metadata.async().put("notes/7", "a").join();
		assertThat(threads).singleElement().asString().startsWith(StateMachineClient.CALLBACK);
		this.plain.beforeApply(null);
	}

	@Test
	void observationOfAnInterruptedCallIsStoppedWhenTheReplyArrives() {
		List<String> threads = new CopyOnWriteArrayList<>();
		recordThreadsOfStops(threads);
		CompletableFuture<Void> interrupted = new CompletableFuture<>();
		this.plain.beforeApply((command) -> interrupted.join());
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(() -> this.metadata.put("notes/7", "a"));
		assertThat(Thread.interrupted()).isTrue();
		interrupted.complete(null);
		await().untilAsserted(
				() -> assertThat(threads).singleElement().asString().startsWith(StateMachineClient.CALLBACK));
	}

	private void recordThreadsOfStops(List<String> threads) {
		this.registry.observationConfig().observationFilter((context) -> {
			threads.add(Thread.currentThread().getName());
			return context;
		});
	}

	private void assertRead(String operation, String consistency) {
		assertThat(this.registry).hasNumberOfObservationsEqualTo(1)
			.hasObservationWithNameEqualTo(READ)
			.that()
			.hasBeenStarted()
			.hasBeenStopped()
			.hasLowCardinalityKeyValue("operation", operation)
			.hasLowCardinalityKeyValue("consistency", consistency);
		keysAreNotObserved();
		this.registry.clear();
	}

	private void keysAreNotObserved() {
		assertThat(this.registry).hasHandledContextsThatSatisfy((contexts) -> assertThat(contexts)
			.allSatisfy((context) -> assertThat(context.getAllKeyValues().toString() + context.getContextualName())
				.doesNotContain("secret")));
	}

	@Test
	void failureIsRecordedInTheObservationAndThrownToTheCaller() {
		this.plain
			.failNext(() -> new NotAppliedException(Reason.NO_QUORUM, "put 'notes/7' not applied: no quorum", null));
		assertThatNotApplied(Reason.NO_QUORUM).isThrownBy(() -> this.metadata.put("notes/7", "a"))
			.withMessageContaining("no quorum");
		assertThat(this.registry).hasObservationWithNameEqualTo(WRITE)
			.that()
			.hasBeenStopped()
			.thenError()
			.satisfies(notApplied(Reason.NO_QUORUM));
	}

	@Test
	void failureOfAFutureIsNotWrapped() {
		AsyncClusterMetadataOperations async = this.metadata.async();
		this.plain
			.failNext(() -> new NotAppliedException(Reason.NO_QUORUM, "put 'notes/7' not applied: no quorum", null));
		assertThat(async.put("notes/7", "a").handle((entry, failure) -> failure).join())
			.satisfies(notApplied(Reason.NO_QUORUM));
	}

	@Test
	void callIsAChildOfTheCurrentObservation() {
		Observation outer = Observation.start("outer", this.registry);
		outer.scoped(() -> this.metadata.put("notes/7", "a"));
		outer.stop();
		assertThat(this.registry).hasObservationWithNameEqualTo(WRITE).that().hasParentObservationEqualTo(outer);
	}

	@Test
	void publishingAnEventIsObservedWithItsTypeIdAndTarget() {
		ClusterEventTemplate events = new ClusterEventTemplate(this.plain, List.of(Moved.class), JsonMapper.shared(),
				() -> "me", ClusterMember.Kind.SERVER, null, new ClusterEventTemplate.Settings(new FixedBackOff(),
						Duration.ZERO, false, Duration.ofSeconds(30), this.registry));
		var published = events.publish(new Moved("a"));
		assertThat(this.registry).hasNumberOfObservationsEqualTo(1)
			.hasObservationWithNameEqualTo(PUBLISH)
			.that()
			.hasBeenStopped()
			.hasContextualNameEqualTo("moved publish")
			.hasLowCardinalityKeyValue("type", "moved")
			.hasHighCardinalityKeyValue("event.id", published.id())
			.hasHighCardinalityKeyValue("event.target", "all")
			.hasHighCardinalityKeyValue("revision", Long.toString(published.revision()));
	}

	@Test
	void observationsCanBeDisabled() {
		this.registry.observationConfig().observationPredicate((name, context) -> !name.startsWith("submarine."));
		this.metadata.put("notes/7", "a");
		assertThat(this.metadata.get("notes/7", String.class)).contains("a");
		assertThat(this.registry).doesNotHaveAnyObservation();
	}

	@Test
	void conventionsAndFiltersCanCustomizeObservationNamesAndTags() {
		this.registry.observationConfig().observationConvention(new GlobalObservationConvention<Observation.Context>() {

			@Override
			public boolean supportsContext(Observation.Context context) {
				return WRITE.equals(context.getName());
			}

			@Override
			public String getName() {
				return "cluster.write";
			}

			@Override
			public KeyValues getLowCardinalityKeyValues(Observation.Context context) {
				return KeyValues.of("team", "notes");
			}

		}).observationFilter((context) -> context.removeLowCardinalityKeyValue("cluster"));
		this.metadata.put("notes/7", "a");
		assertThat(this.registry).hasObservationWithNameEqualTo("cluster.write")
			.that()
			.hasLowCardinalityKeyValue("team", "notes")
			.hasLowCardinalityKeyValue("operation", "put")
			.doesNotHaveLowCardinalityKeyValueWithKey("cluster");
	}

	@Test
	void traceHeadersAreNotAddedToACommandWithoutEvents() {
		var put = Command.newBuilder().setPut(Put.newBuilder().setKey("notes/7")).build();
		assertThat(EventHeaders.add(put, Map.of("b3", "1"))).isSameAs(put);
	}

	@ClusterEventType("moved")
	record Moved(String note) {

	}

	@ParameterizedTest
	@MethodSource("calls")
	void callsAreDelegatedUnchangedWhenNoObservationHandlerIsRegistered(Method call) throws Exception {
		ClusterClient target = mock(ClusterClient.class);
		Object[] arguments = Stream.of(call.getParameterTypes())
			.map((type) -> (type == boolean.class) ? (Object) true
					: (type == Command.class) ? Command.getDefaultInstance() : null)
			.toArray();
		call.invoke(new ObservedClient(target, ObservationRegistry.create()), arguments);
		assertThat(Mockito.mockingDetails(target).getInvocations()).singleElement().satisfies((invocation) -> {
			assertThat(invocation.getMethod().getName()).isEqualTo(call.getName());
			assertThat(invocation.getArguments()).isEqualTo(arguments);
		});
	}

	@Test
	void senderReceivesTheUnchangedCommandWhenNoObservationHandlerIsRegistered() {
		ClusterClient target = mock(ClusterClient.class);
		Command command = Command.newBuilder().setNumber(7).build();
		CompletableFuture<Reply> reply = new CompletableFuture<>();
		assertThat(new ObservedClient(target, ObservationRegistry.create()).writeWith(command, (sent) -> {
			assertThat(sent).isSameAs(command);
			return reply;
		})).isSameAs(reply);
		Mockito.verifyNoInteractions(target);
	}

	static Stream<Method> calls() {
		return Stream.of(ObservedClient.class.getDeclaredMethods())
			.filter((method) -> Modifier.isPublic(method.getModifiers())
					&& !method.getName().matches("listAll|store|run|writeWith"));
	}

}
