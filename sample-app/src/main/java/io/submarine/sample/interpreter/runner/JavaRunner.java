package io.submarine.sample.interpreter.runner;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import jdk.jshell.JShell;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs Java code with JShell in a child JVM. The interpreter process is therefore not
 * affected if the code calls {@code System.exit}, runs out of memory or never finishes.
 */
public final class JavaRunner implements CodeRunner {

	/**
	 * The JShell execution engine. Its timeout is 60 seconds, because a JVM can be slow
	 * to start on a busy machine.
	 */
	private static final String ENGINE = "jdi:hostname(127.0.0.1),timeout(60000)";

	/** Without these options, the encoding of the output would follow the locale. */
	private static final List<String> UTF_8_OUTPUT = List.of("-Dstdout.encoding=UTF-8", "-Dstderr.encoding=UTF-8");

	private static final List<String> IMPORTS = List.of("java.io.*", "java.math.*", "java.net.*", "java.nio.file.*",
			"java.time.*", "java.util.*", "java.util.concurrent.*", "java.util.function.*", "java.util.regex.*",
			"java.util.stream.*");

	/**
	 * A snippet that halts the child JVM when this process exits. Without it, an infinite
	 * loop in a paragraph would keep running after this process was killed.
	 */
	private static final String END_WITH_PARENT = """
			{
				ProcessHandle parent = ProcessHandle.current().parent().orElseThrow();
				Thread guard = new Thread(() -> {
					while (parent.isAlive()) {
						java.util.concurrent.locks.LockSupport.parkNanos(200_000_000);
					}
					Runtime.getRuntime().halt(1);
				});
				guard.setDaemon(true);
				guard.start();
			}""";

	private static final Logger log = LoggerFactory.getLogger(JavaRunner.class);

	private final List<String> options;

	private volatile Consumer<String> output = (text) -> {
	};

	private volatile boolean interrupted;

	private volatile @Nullable JShell shell;

	/**
	 * Creates a runner. The child JVM is not started until it is needed.
	 * @param options the options for the child JVM
	 */
	public JavaRunner(List<String> options) {
		this.options = Stream.concat(options.stream(), UTF_8_OUTPUT.stream()).toList();
	}

	/**
	 * Starts the child JVM in advance, so that the first run does not have to wait for
	 * it. A failure is only logged. The first run then tries again and reports the error
	 * in its output.
	 */
	public void prepare() {
		try {
			open();
		}
		catch (IllegalStateException ex) {
			log.warn("Failed to start the JShell process. Java paragraphs cannot run until it can be started.", ex);
		}
	}

	@Override
	public boolean run(String code, Consumer<String> printed) {
		this.interrupted = false;
		JShell opened;
		try {
			opened = open();
		}
		catch (IllegalStateException ex) {
			printed
				.accept("The Java process cannot be started on this machine. Cause: %s\n".formatted(ex.getMessage()));
			return false;
		}
		this.output = printed;
		try {
			boolean fine = new JavaCode(opened, printed).run(code, () -> this.interrupted);
			opened.eval(""); // throws if the last snippet closed the shell
			return fine;
		}
		catch (IllegalStateException ex) {
			// The shell has been closed, either because the code terminated the child
			// JVM or because close() was called.
			close();
			printed.accept("The Java process has exited, so all variables and definitions are lost.\n");
			return false;
		}
		finally {
			this.output = (text) -> {
			};
		}
	}

	@Override
	public void interrupt() {
		this.interrupted = true;
		JShell running = this.shell;
		if (running != null) {
			running.stop();
		}
	}

	@Override
	public synchronized void close() {
		JShell ending = this.shell;
		this.shell = null;
		if (ending != null) {
			ending.close();
		}
	}

	private synchronized JShell open() {
		JShell present = this.shell;
		if (present != null) {
			return present;
		}
		JShell opened = JShell.builder()
			.executionEngine(ENGINE)
			.remoteVMOptions(this.options.toArray(String[]::new))
			.out(stream())
			.err(stream())
			.build();
		opened.eval(END_WITH_PARENT);
		IMPORTS.forEach((name) -> opened.eval("import " + name + ";"));
		this.shell = opened;
		return opened;
	}

	private PrintStream stream() {
		return new PrintStream(new TextStream((text) -> this.output.accept(text)), true, StandardCharsets.UTF_8);
	}

}
