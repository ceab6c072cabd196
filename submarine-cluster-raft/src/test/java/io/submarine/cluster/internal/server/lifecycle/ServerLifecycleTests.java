package io.submarine.cluster.internal.server.lifecycle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class ServerLifecycleTests implements ServerLifecycle.Host<ServerLifecycleTests.Server> {

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final ServerLifecycle<Server> lifecycle = new ServerLifecycle<>("test", Duration.ofSeconds(30), this,
			this.time);

	private final List<String> events = new ArrayList<>();

	private boolean startFails;

	private Server first;

	@BeforeEach
	void startServer() {
		this.lifecycle.start();
		this.first = this.lifecycle.runtime();
		this.events.clear();
	}

	@AfterEach
	void stopServer() {
		this.lifecycle.stop();
	}

	@Test
	void filesAreChangedOnlyWhileTheServerIsStopped() {
		this.lifecycle.restartSoonWith(this.first, this::change);
		this.time.advance(Duration.ofSeconds(10));
		assertThat(this.events).containsExactly("stop", "change", "start");
	}

	@Test
	void changeForAnEarlierRuntimeIsNotApplied() {
		this.lifecycle.stop();
		this.lifecycle.start();
		assertThat(this.lifecycle.tryRestartWith(this.first, this::change)).isFalse();
		assertThat(this.events).doesNotContain("change");
	}

	@Test
	void changeCannotStartDuringAnotherTransition() {
		this.first.whileStopping = () -> {
			this.first.whileStopping = () -> {
			};
			assertThat(this.lifecycle.tryRestartWith(this.first, this::change)).isFalse();
		};
		this.lifecycle.stop();
		assertThat(this.events).containsExactly("stop");
	}

	@Test
	void failedStartupAfterAChangeIsRetried() {
		this.startFails = true;
		assertThatIllegalStateException().isThrownBy(() -> this.lifecycle.tryRestartWith(this.first, this::change));
		this.time.advance(Duration.ofSeconds(10));
		this.startFails = false;
		this.time.advance(Duration.ofSeconds(10));
		assertThat(this.events).containsExactly("stop", "change", "start");
	}

	private void change() {
		this.events.add("change");
	}

	@Override
	public String description() {
		return "The server";
	}

	@Override
	public Server start() {
		if (this.startFails) {
			throw new IllegalStateException("The port is in use");
		}
		this.events.add("start");
		return new Server();
	}

	@Override
	public Server startAfterFailure(Server failed) {
		return start();
	}

	final class Server implements Supervisor.Server {

		private final ServerFailure failure = new ServerFailure();

		private Runnable whileStopping = () -> {
		};

		@Override
		public void stop() {
			ServerLifecycleTests.this.events.add("stop");
			this.whileStopping.run();
		}

		@Override
		public String description() {
			return "The server";
		}

		@Override
		public ServerFailure failure() {
			return this.failure;
		}

		@Override
		public @Nullable String checkForStall() {
			return null;
		}

		@Override
		public void takeOutOfService(String detail) {
		}

		@Override
		public boolean isClosed() {
			return true;
		}

		@Override
		public void restartFailed(String detail) {
		}

	}

}
