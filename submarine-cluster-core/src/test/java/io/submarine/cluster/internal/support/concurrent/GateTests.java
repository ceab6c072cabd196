package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class GateTests {

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final Gate gate = new Gate(this.time, Runnable::run, Duration.ofSeconds(5));

	private final List<String> ran = new ArrayList<>();

	private CompletableFuture<Boolean> runLater(String name) {
		CompletableFuture<Boolean> condition = new CompletableFuture<>();
		this.gate.run(condition, () -> this.ran.add(name));
		return condition;
	}

	@Test
	void actionsKeepTheirOrderWhateverTheirConditionsDo() {
		this.gate.run(null, () -> this.ran.add("at once"));
		CompletableFuture<Boolean> first = runLater("first");
		runLater("second").complete(true);
		this.gate.run(null, () -> {
			this.gate.run(null, () -> this.ran.add("fourth"));
			this.ran.add("third");
		});
		assertThat(this.ran).containsExactly("at once");
		first.completeExceptionally(new IllegalStateException());
		assertThat(this.ran).containsExactly("at once", "first", "second", "third", "fourth");
		assertThat(this.gate.isOpen()).isTrue();
	}

	@Test
	void flushEndsAllWaits() {
		var _ = runLater("first");
		var _ = runLater("second");
		this.gate.flush();
		assertThat(this.ran).containsExactly("first", "second");
	}

	@Test
	void eachActionHasItsOwnTimeout() {
		var _ = runLater("first");
		this.time.advance(Duration.ofSeconds(3));
		var _ = runLater("second");
		this.time.advance(Duration.ofSeconds(4));
		assertThat(this.ran).containsExactly("first");
		this.time.advance(Duration.ofSeconds(1));
		assertThat(this.ran).containsExactly("first", "second");
	}

}
