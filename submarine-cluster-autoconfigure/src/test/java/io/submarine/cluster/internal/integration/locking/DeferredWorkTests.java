package io.submarine.cluster.internal.integration.locking;

import java.lang.reflect.Method;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.http.ResponseEntity;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.context.request.async.WebAsyncTask;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

@ExtendWith(OutputCaptureExtension.class)
class DeferredWorkTests extends LockingTestSupport {

	private static final String PROBLEM = "after the lock has been released";

	@Test
	void onlyReturnTypesWhoseWorkWouldRunAfterTheLockIsReleasedAreRejected() {
		assertThat(Accepted.class.getMethods()).allSatisfy(DeferredWorkTests::check);
		assertThat(Rejected.class.getMethods())
			.allSatisfy((method) -> assertThatIllegalStateException().isThrownBy(() -> check(method))
				.withMessageContaining(PROBLEM));
	}

	@Test
	void streamsAreComputedUnderTheLock(CapturedOutput output) {
		AtomicBoolean closed = new AtomicBoolean();
		Stream<Boolean> result = this.service.stream(lockStates().onClose(() -> closed.set(true)));
		assertThat(closed).isTrue();
		assertThat(result).containsExactly(true, true);
		assertThat(output).doesNotContain(PROBLEM);
	}

	private static Stream<Boolean> lockStates() {
		return Stream.generate(() -> ClusterLock.current().filter(ClusterLock::isHeld).isPresent()).limit(2);
	}

	@Test
	void infiniteStreamFailsTheCall() {
		assertThatIllegalStateException().isThrownBy(() -> this.service.stream(Stream.generate(() -> "")))
			.withMessageContaining("limit of 1000000 elements");
	}

	private static void check(Method method) {
		LockedMethod.of(method, method.getDeclaringClass(), new DefaultListableBeanFactory());
	}

	static Stream<Object> results() {
		return Stream.of((Callable<String>) () -> "", Mono.empty(), ResponseEntity.ok(new SseEmitter()),
				Optional.of(new CompletableFuture<>()), CompletableFuture.completedFuture(new DeferredResult<>()));
	}

	@ParameterizedTest
	@MethodSource("results")
	void lockedMethodWithAGenericReturnTypeLogsAWarningIfItReturnsDeferredWork(Object result, CapturedOutput output) {
		this.service.waiting(() -> ResponseEntity.ok(CompletableFuture.completedFuture("done")));
		assertThat(output).doesNotContain(PROBLEM);
		this.service.waiting(() -> result);
		assertThat(output).contains(PROBLEM);
	}

	interface Accepted {

		@ClusterLocked(name = "a")
		ResponseEntity<?> unknown();

		@ClusterLocked(name = "a")
		Mono<ResponseEntity<List<String>>> mono();

		@ClusterLocked(name = "a")
		CompletableFuture<Optional<String>> future();

	}

	interface Rejected {

		@ClusterLocked(name = "a")
		Callable<String> callable();

		@ClusterLocked(name = "a")
		IntStream numbers();

		@ClusterLocked(name = "a")
		Iterator<String> iterator();

		@ClusterLocked(name = "a")
		CompletableFuture<Stream<String>> streamInFuture();

		@ClusterLocked(name = "a")
		DeferredResult<String> deferred();

		@ClusterLocked(name = "a")
		WebAsyncTask<String> task();

		@ClusterLocked(name = "a")
		StreamingResponseBody body();

		@ClusterLocked(name = "a")
		SseEmitter emitter();

		@ClusterLocked(name = "a")
		ResponseEntity<StreamingResponseBody> bodyInEntity();

		@ClusterLocked(name = "a")
		ResponseEntity<Mono<String>> monoInEntity();

		@ClusterLocked(name = "a")
		Mono<ResponseEntity<Flux<String>>> fluxInMono();

		@ClusterLocked(name = "a")
		CompletableFuture<? extends SseEmitter> emitterInFuture();

	}

}
