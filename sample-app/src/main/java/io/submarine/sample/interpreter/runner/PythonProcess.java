package io.submarine.sample.interpreter.runner;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;

import tools.jackson.databind.json.JsonMapper;

/**
 * A child process that runs {@code python-session.py}. The code for each run is written
 * to the process's standard input as one line of JSON. The process signals the end of a
 * run by printing a line that starts with a NUL character and a random marker, which
 * ordinary output will not contain.
 */
final class PythonProcess {

	private static final String SESSION = "python-session.py";

	private final Process process;

	private final String mark;

	private final Reader printed;

	private PythonProcess(Process process, String mark) {
		this.process = process;
		this.mark = mark;
		this.printed = new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8);
	}

	static PythonProcess start(String command) throws IOException {
		String mark = UUID.randomUUID().toString();
		ProcessBuilder builder = new ProcessBuilder(command, "-u", "-c", session()).redirectErrorStream(true);
		builder.environment().put("PYTHONIOENCODING", "utf-8");
		PythonProcess started = new PythonProcess(builder.start(), mark);
		started.send(Map.of("mark", mark));
		return started;
	}

	private static String session() throws IOException {
		try (InputStream script = Objects.requireNonNull(PythonProcess.class.getResourceAsStream(SESSION), SESSION)) {
			return new String(script.readAllBytes(), StandardCharsets.UTF_8);
		}
	}

	boolean run(String code, Consumer<String> output) throws IOException {
		send(Map.of("run", code));
		StringBuilder text = new StringBuilder();
		char[] buffer = new char[8192];
		while (true) {
			int zero = text.indexOf("\0");
			int end = (zero >= 0) ? text.indexOf("\n", zero) : -1;
			if (end >= 0) {
				pass(text, zero, output);
				String line = text.substring(1, end - zero);
				if (line.startsWith(this.mark)) {
					return line.endsWith("ok");
				}
				pass(text, end - zero + 1, output);
			}
			else {
				pass(text, (zero >= 0) ? zero : text.length(), output);
				int count = this.printed.read(buffer);
				if (count < 0) {
					pass(text, text.length(), output);
					throw new EOFException("The Python process exited before the run finished");
				}
				text.append(buffer, 0, count);
			}
		}
	}

	private static void pass(StringBuilder text, int length, Consumer<String> output) {
		if (length > 0) {
			output.accept(text.substring(0, length));
			text.delete(0, length);
		}
	}

	void interrupt() {
		try {
			send(Map.of("interrupt", true));
		}
		catch (IOException ex) {
			// The process has already exited, so there is nothing to interrupt.
		}
	}

	void close() {
		// After an exit, the process ID may belong to an unrelated process.
		if (this.process.isAlive()) {
			this.process.descendants().forEach(ProcessHandle::destroyForcibly);
		}
		this.process.destroyForcibly();
	}

	private synchronized void send(Map<String, ?> message) throws IOException {
		this.process.getOutputStream()
			.write((JsonMapper.shared().writeValueAsString(message) + "\n").getBytes(StandardCharsets.UTF_8));
		this.process.getOutputStream().flush();
	}

}
