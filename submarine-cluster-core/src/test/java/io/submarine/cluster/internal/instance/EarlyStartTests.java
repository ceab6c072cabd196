package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

class EarlyStartTests {

	private static final Duration TAKEOVER = Duration.ofSeconds(30);

	private final SimulatedScheduler time = new SimulatedScheduler();

	private ClusterStatus status = ClusterStatus.STARTING;

	private boolean serversGone = true;

	private boolean listening = true;

	private EarlyStart start;

	@BeforeEach
	void create() {
		ClusterClient client = mock(ClusterClient.class);
		given(client.view()).willAnswer((call) -> view());
		StartupTimeout.Pause pause = () -> {
			this.time.advance(Duration.ofSeconds(1));
			return true;
		};
		StartupTimeout timeout = new StartupTimeout(Duration.ofMinutes(2), client,
				new WaitLog("test", this::view, List::of), this.time, pause, () -> {
				});
		this.start = new EarlyStart(client, timeout, () -> this.serversGone, () -> this.listening, this.time, pause);
		after(TAKEOVER, () -> this.status = ClusterStatus.AVAILABLE);
	}

	@Test
	void nothingChangesWhileAServerIsLeft() {
		this.serversGone = false;
		assertThat(this.start.begin()).isFalse();
		this.start.applicationReady();
		assertThat(rejectionOnAnotherThread()).isNull();
		assertThat(waited()).isZero();
	}

	@Test
	void onlyRequestsAreRejectedBeforeTheApplicationIsReady() {
		assertThat(this.start.begin()).isTrue();
		assertThat(rejectionOnAnotherThread()).isNull();
		CallingThread.setHandlesRequest(true);
		try {
			assertThat(this.start.forCaller().rejection()).contains("waiting for a takeover", "no lease");
			assertThat(waited()).isZero();
		}
		finally {
			CallingThread.setHandlesRequest(false);
		}
		assertThat(waited()).isEqualTo(TAKEOVER);
	}

	@Test
	void onlyTheStartupThreadWaitsAfterTheApplicationIsReady() {
		this.start.begin();
		this.start.applicationReady();
		assertThat(rejectionOnAnotherThread()).isNotNull();
		assertThat(waited()).isEqualTo(TAKEOVER);
		assertThat(rejectionOnAnotherThread()).isNull();
	}

	@Test
	void laterOutageIsHandledAsUsual() {
		this.start.begin();
		this.start.applicationReady();
		this.time.advance(TAKEOVER);
		this.start.update();
		this.status = ClusterStatus.UNAVAILABLE;
		assertThat(rejectionOnAnotherThread()).isNull();
		assertThat(waited()).isZero();
	}

	@Test
	void firstCallWaitsUntilTheListenersWouldReceiveItsEvent() {
		this.listening = false;
		after(TAKEOVER.plusSeconds(1), () -> this.listening = true);
		this.start.begin();
		assertThat(waited()).isEqualTo(TAKEOVER.plusSeconds(1));
	}

	@Test
	void waitForTheListenersIsLimited() {
		this.listening = false;
		this.start.begin();
		assertThat(waited()).isEqualTo(TAKEOVER.plus(EarlyStart.OPENING_LIMIT));
	}

	private String rejectionOnAnotherThread() {
		return CompletableFuture
			.supplyAsync(() -> this.start.forCaller().rejection(), (task) -> new Thread(task).start())
			.join();
	}

	private void after(Duration delay, Runnable event) {
		this.time.newLoop("test").schedule(event, delay);
	}

	private Duration waited() {
		Duration before = this.time.elapsed();
		this.start.forCaller().await(false);
		return this.time.elapsed().minus(before);
	}

	private ClusterView view() {
		return new ClusterView("test", "a:1", RaftRole.FOLLOWER, this.status, null, 0, 0, 0, List.of(), Duration.ZERO,
				"no lease");
	}

}
