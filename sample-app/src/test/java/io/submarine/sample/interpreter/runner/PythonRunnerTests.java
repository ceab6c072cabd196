package io.submarine.sample.interpreter.runner;

import java.io.IOException;

import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the Python runner with a real interpreter. The tests are skipped if Python is not
 * installed.
 */
class PythonRunnerTests extends CodeRunnerContract {

	PythonRunnerTests() {
		super(new PythonRunner("python3"));
	}

	@BeforeAll
	static void needsPython() throws InterruptedException {
		try {
			new ProcessBuilder("python3", "--version").start().waitFor();
		}
		catch (IOException ex) {
			Assumptions.abort("no python3 on this machine: " + ex.getMessage());
		}
	}

	@Override
	String define() {
		return "answer = 42";
	}

	@Override
	String endless(String word) {
		return "print('%s')\nwhile True: pass".formatted(word);
	}

	@Override
	String asleep(String word) {
		return "import time\nprint('%s')\ntime.sleep(3600)".formatted(word);
	}

	@Override
	String exitProcess() {
		return "import os\nos._exit(3)";
	}

	@Test
	void stdoutStderrAndChildProcessOutputAreCapturedInOrder() {
		assertThat(run("""
				import os, sys
				print('größer \uD83D\uDE00')
				print('to the error stream', file=sys.stderr)
				os.system('echo by a child')
				print('a zero \\0 in between')
				def f(x):
				    return x + 1
				f(41)""")).as(output()).isTrue();
		assertThat(output())
			.isEqualTo("größer \uD83D\uDE00\nto the error stream\nby a child\na zero \0 in between\n42\n");
	}

	@Test
	void errorsAreReportedWithLineNumbersAndWithoutInternalStackFrames() {
		assertThat(run("\nx = 1\nx / 0")).isFalse();
		assertThat(output()).contains("\"<paragraph>\", line 3")
			.contains("x / 0")
			.contains("ZeroDivisionError")
			.doesNotContain("in execute");
		assertThat(run("def f(:")).isFalse();
		assertThat(output()).contains("SyntaxError").doesNotContain("in execute");
	}

	@Test
	void callingExitOrInputFailsTheRunButKeepsVariables() {
		run(define());
		assertThat(run("exit(1)")).isFalse();
		assertThat(run("input()")).isFalse();
		assertThat(output()).contains("EOFError");
		assertThat(run("answer")).isTrue();
	}

	@Test
	void missingPythonIsReported() {
		try (PythonRunner missing = new PythonRunner("no-such-python")) {
			StringBuilder output = new StringBuilder();
			assertThat(missing.run("1", output::append)).isFalse();
			assertThat(output.toString()).contains("cannot be started").contains("no-such-python");
		}
	}

}
