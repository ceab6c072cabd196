package io.submarine.sample.interpreter.runner;

import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import jdk.jshell.Diag;
import jdk.jshell.EvalException;
import jdk.jshell.JShell;
import jdk.jshell.JShellException;
import jdk.jshell.Snippet;
import jdk.jshell.Snippet.Status;
import jdk.jshell.Snippet.SubKind;
import jdk.jshell.SnippetEvent;
import jdk.jshell.SourceCodeAnalysis.Completeness;
import jdk.jshell.SourceCodeAnalysis.CompletionInfo;
import org.jspecify.annotations.Nullable;

/**
 * Splits Java code into JShell snippets and evaluates them in order, stopping at the
 * first snippet that fails.
 */
final class JavaCode {

	private final JShell shell;

	private final Consumer<String> output;

	JavaCode(JShell shell, Consumer<String> output) {
		this.shell = shell;
		this.output = output;
	}

	boolean run(String code, BooleanSupplier interrupted) {
		String rest = code;
		while (!rest.isBlank()) {
			CompletionInfo next = this.shell.sourceCodeAnalysis().analyzeCompletion(rest);
			if (next.completeness() == Completeness.EMPTY) {
				return true;
			}
			boolean whole = next.completeness().isComplete();
			String source = whole ? next.source() : rest;
			int line = line(code, code.length() - rest.length());
			rest = whole ? next.remaining() : "";
			for (SnippetEvent event : this.shell.eval(source)) {
				if (event.causeSnippet() == null && !tell(event, line, rest.isBlank())) {
					return false;
				}
			}
			if (interrupted.getAsBoolean()) {
				return false;
			}
		}
		return true;
	}

	private static int line(String code, int position) {
		return 1 + (int) code.substring(0, position).chars().filter((one) -> one == '\n').count();
	}

	private boolean tell(SnippetEvent event, int line, boolean last) {
		Snippet snippet = event.snippet();
		if (event.status() == Status.REJECTED) {
			this.shell.diagnostics(snippet).filter(Diag::isError).forEach((error) -> {
				int at = line + line(snippet.source(), (int) Math.max(0, error.getStartPosition())) - 1;
				print("line %s: %s".formatted(at, error.getMessage(Locale.ENGLISH)));
			});
			return false;
		}
		JShellException thrown = event.exception();
		if (thrown instanceof EvalException exception) {
			print(trace(exception));
			return false;
		}
		if (thrown != null || event.status() == Status.RECOVERABLE_NOT_DEFINED) {
			print("line %s: not defined yet: %s".formatted(line, missing(snippet, thrown)));
			return false;
		}
		if (last && isValue(snippet.subKind()) && event.value() != null) {
			print(event.value());
		}
		return true;
	}

	private String missing(Snippet snippet, @Nullable JShellException thrown) {
		Snippet user = (thrown instanceof jdk.jshell.UnresolvedReferenceException unresolved) ? unresolved.getSnippet()
				: snippet;
		return (user instanceof jdk.jshell.DeclarationSnippet declaration)
				? this.shell.unresolvedDependencies(declaration).collect(Collectors.joining(", ")) : user.source();
	}

	private static boolean isValue(SubKind kind) {
		return kind == SubKind.TEMP_VAR_EXPRESSION_SUBKIND || kind == SubKind.VAR_VALUE_SUBKIND
				|| kind == SubKind.OTHER_EXPRESSION_SUBKIND;
	}

	private static String trace(EvalException thrown) {
		StringBuilder text = new StringBuilder(thrown.getExceptionClassName());
		if (thrown.getMessage() != null) {
			text.append(": ").append(thrown.getMessage());
		}
		for (StackTraceElement frame : thrown.getStackTrace()) {
			text.append("\n\tat ").append(frame.toString().replaceFirst("^\\.(?=\\()", ""));
		}
		return (thrown.getCause() instanceof EvalException cause) ? text + "\nCaused by: " + trace(cause)
				: text.toString();
	}

	private void print(String line) {
		this.output.accept(line + "\n");
	}

}
