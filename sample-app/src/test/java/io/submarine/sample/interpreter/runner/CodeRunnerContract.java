package io.submarine.sample.interpreter.runner;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests of every runner, with a real process. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class CodeRunnerContract {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private final CodeRunner runner;

	private final Queue<String> output = new ConcurrentLinkedQueue<>();

	CodeRunnerContract(CodeRunner runner) {
		this.runner = runner;
	}

	/** Code that prints a word, then never ends. */
	abstract String endless(String word);

	/** Code that prints a word, then waits for an hour. */
	abstract String asleep(String word);

	/** Code that ends its process. */
	abstract String exitProcess();

	/** Code that gives {@code answer} the value 42. */
	abstract String define();

	@AfterAll
	void close() {
		this.runner.close();
	}

	boolean run(String code) {
		this.output.clear();
		return this.runner.run(code, this.output::add);
	}

	String output() {
		return String.join("", this.output);
	}

	@Test
	void whatIsDefinedIsKeptAndTheLastValueShown() {
		assertThat(run(define())).as(output()).isTrue();
		assertThat(output()).isEmpty();
		assertThat(run("answer")).isTrue();
		assertThat(output()).isEqualTo("42\n");
	}

	@Test
	void emptyCodeDoesNothing() {
		assertThat(run("\n  \n")).isTrue();
		assertThat(output()).isEmpty();
	}

	@Test
	void endlessCodeCanBeInterruptedAndWhatWasDefinedIsKept() {
		run(define());
		assertThat(interrupted(endless("turning"))).isFalse();
		assertThat(interrupted(asleep("sleeping"))).isFalse();
		assertThat(run("answer")).isTrue();
		assertThat(output()).isEqualTo("42\n");
	}

	@Test
	void interruptWhileNothingRunsDoesNothing() {
		run(define());
		this.runner.interrupt();
		assertThat(run("answer")).isTrue();
	}

	@Test
	void endOfTheProcessIsReportedAndTheNextRunStartsAnother() {
		run(define());
		assertThat(run(exitProcess())).isFalse();
		assertThat(output()).contains("definitions are lost");
		assertThat(run("answer")).isFalse();
		assertThat(run(define())).isTrue();
	}

	@Test
	void closeEndsWhatRuns() {
		assertThat(end(endless("turning"), this.runner::close)).isFalse();
		assertThat(run(define())).isTrue();
	}

	private boolean interrupted(String code) {
		return end(code, this.runner::interrupt);
	}

	private boolean end(String code, Runnable end) {
		CompletableFuture<Boolean> running = CompletableFuture.supplyAsync(() -> run(code));
		Awaitility.await().atMost(TIMEOUT).until(() -> output().contains("ing"));
		Awaitility.await().atMost(TIMEOUT).until(() -> {
			end.run();
			return running.isDone();
		});
		return running.join();
	}

}
