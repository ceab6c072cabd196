package io.submarine.sample.interpreter.runner;

import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the Java runner with a real JShell. */
class JavaRunnerTests extends CodeRunnerContract {

	JavaRunnerTests() {
		// The last option simulates the locale of a minimal container.
		super(new JavaRunner(
				List.of("-Xmx64m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dstdout.encoding=US-ASCII")));
	}

	@Override
	String define() {
		return "int answer = 42;";
	}

	@Override
	String endless(String word) {
		return "System.out.println(\"%s\"); while (true) { }".formatted(word);
	}

	@Override
	String asleep(String word) {
		return "System.out.println(\"%s\"); Thread.sleep(3_600_000);".formatted(word);
	}

	@Override
	String exitProcess() {
		return "System.exit(3);";
	}

	@Test
	void mixedDeclarationsStatementsAndExpressionsRunInOrder() {
		assertThat(run("""
				// a comment first
				record Point(int x, int y) {
				}
				int sum(Point point) {
					return point.x() + point.y();
				}
				System.out.println("größer \\uD83D\\uDE00");
				var points = Stream.of(new Point(1, 2), new Point(3, 4)).toList();
				points.stream().mapToInt((point) -> sum(point)).sum()
				// and one last""")).as(output()).isTrue();
		assertThat(output()).isEqualTo("größer \uD83D\uDE00\n10\n");
	}

	@Test
	void compileErrorReportsItsLineNumberAndSkipsTheRemainingCode() {
		assertThat(run("int fine = 1;\n\nint wrong = \"text\";\nSystem.out.println(\"not reached\");")).isFalse();
		assertThat(output()).startsWith("line 3: incompatible types").doesNotContain("not reached");
		assertThat(run("int half(int x) {\n\treturn x / 2;")).isFalse();
		assertThat(output()).contains("line 2:").contains("end of file");
		assertThat(run("int twice(int x) { return times(x, 2); }\ntwice(1)")).isFalse();
		assertThat(output()).contains("not defined yet: method times(int,int)");
	}

	@Test
	void exceptionsAreShownWithTheirCause() {
		assertThat(run("throw new IllegalStateException(\"outer\", new RuntimeException(\"inner\"));")).isFalse();
		assertThat(output()).startsWith("java.lang.IllegalStateException: outer\n\tat (#")
			.contains("Caused by: java.lang.RuntimeException: inner");
	}

	@Test
	void outOfMemoryErrorFailsOnlyTheCurrentRun() {
		assertThat(run("byte[][] much = new byte[1000][]; for (int i = 0; i < 1000; i++) much[i] = new byte[1 << 20];"))
			.isFalse();
		assertThat(output()).contains("OutOfMemoryError");
		assertThat(run("much = null; 1 + 1")).as(output()).isTrue();
	}

}
