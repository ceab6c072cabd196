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

/** Contains the tests that every code runner must pass. The tests use a real process. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class CodeRunnerContract {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private final CodeRunner runner;

	private final Queue<String> output = new ConcurrentLinkedQueue<>();

	CodeRunnerContract(CodeRunner runner) {
		this.runner = runner;
	}

	/** Returns code that prints a word and then loops forever. */
	abstract String endless(String word);

	/** Returns code that prints a word and then sleeps for an hour. */
	abstract String asleep(String word);

	/** Returns code that exits the process. */
	abstract String exitProcess();

	/** Returns code that assigns 42 to the variable {@code answer}. */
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
	void variablesPersistBetweenRunsAndTheLastExpressionIsPrinted() {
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
	void infiniteLoopOrSleepCanBeInterruptedWithoutLosingVariables() {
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
	void processExitIsReportedAndTheNextRunStartsANewProcess() {
		run(define());
		assertThat(run(exitProcess())).isFalse();
		assertThat(output()).contains("definitions are lost");
		assertThat(run("answer")).isFalse();
		assertThat(run(define())).isTrue();
	}

	@Test
	void closeAbortsRunningCode() {
		assertThat(end(endless("turning"), this.runner::close)).isFalse();
		assertThat(run(define())).isTrue();
	}

	private boolean interrupted(String code) {
		return end(code, this.runner::interrupt);
	}

	private boolean end(String code, Runnable end) {
		CompletableFuture<Boolean> running = CompletableFuture.supplyAsync(() -> run(code), Thread.ofPlatform()::start);
		Awaitility.await().atMost(TIMEOUT).until(() -> output().contains("ing"));
		Awaitility.await().atMost(TIMEOUT).until(() -> {
			end.run();
			return running.isDone();
		});
		return running.join();
	}

}
