package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Verifies that the client determines the outcome of a write that has timed out. */
class TimedOutWriteTests {

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final ScriptedServers servers = new ScriptedServers(1);

	private final ClientSettings settings = ClientSettings.of("flock", "m", this.servers.addresses());

	private final RoutedClusterClient client = new RoutedClusterClient(this.settings, this.servers, null, this.time);

	@BeforeEach
	void start() {
		this.servers.inline = true;
		this.client.start();
		put("first", Fault.NONE).join();
	}

	@AfterEach
	void stop() {
		this.client.close();
		this.servers.close();
	}

	@Test
	void retryReturnsALateResponseEvenAfterTheSessionHasExpired() {
		RequestId request = timeOut(Fault.ANSWER_HELD);
		this.servers.held.remove().run();
		assertThat(retry(request).join().getPut().getVersion()).isOne();
		this.servers.expireLeases();
		put("key", Fault.NONE).join();
		assertThat(retry(request).join().getPut().getVersion()).isOne();
	}

	@Test
	void retryReturnsTheOriginalResultEvenAfterMoreThanMaxPendingLaterWrites() {
		RequestId request = timeOut(Fault.SILENT_DONE);
		for (int i = 0; i <= this.settings.maxPending(); i++) {
			put("key", Fault.NONE).join();
		}
		assertThat(retry(request).join().getPut().getVersion()).isOne();
	}

	@ParameterizedTest
	@EnumSource(names = { "NONE", "SILENT_DONE" })
	void retryDoesNotOverwriteANewerWrite(Fault ofNewerWrite) {
		RequestId request = timeOut(Fault.SILENT);
		assertThat(put("key", ofNewerWrite)).isDone();
		assertThat(Calls.failure(retry(request))).isInstanceOf(NotAppliedException.class)
			.hasMessageContaining("was canceled");
		assertThat(this.servers.state().get("key").getVersion()).isOne();
	}

	@ParameterizedTest
	@EnumSource(names = { "NONE", "QUEUE_FULL", "REQUEST_LOST" })
	void writeWithoutAResponseDoesNotBlockAcknowledgingTheResultsOfLaterWrites(Fault ofCancellation) {
		RequestId request = timeOut(Fault.SILENT);
		this.servers.script(
				(server, call) -> (call.getCommand().getNumber() == request.number()) ? ofCancellation : Fault.NONE);
		finish(Calls.put(this.client, "a", Calls.LIMIT)).join();
		put("b", Fault.NONE).join();
		put("c", Fault.NONE).join();
		Command last = this.servers.applied().get(this.servers.applied().size() - 1);
		assertThat(last.getAcknowledgedBelow()).isEqualTo(last.getNumber());
	}

	private RequestId timeOut(Fault fault) {
		return ((OutcomeUnknownException) Calls.failure(put("key", fault))).request();
	}

	private CompletableFuture<Reply> put(String key, Fault fault) {
		this.servers.script((server, call) -> call.getCommand().hasPut() ? fault : Fault.NONE);
		return finish(Calls.put(this.client, key, Duration.ofMillis(500)));
	}

	private CompletableFuture<Reply> retry(RequestId request) {
		this.servers.script((server, call) -> Fault.NONE);
		return finish(this.client.resubmit(request, Calls.LIMIT));
	}

	private CompletableFuture<Reply> finish(CompletableFuture<Reply> call) {
		this.time.advance(Duration.ofSeconds(1));
		assertThat(call).isDone();
		return call;
	}

}
