package io.submarine.tutorial.additions;

import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;

/** Ends the process on request, after all beans have started and before it is ready. */
public class BrokenRelease implements ApplicationRunner {

	/** The output that distinguishes this failure from an unintended one. */
	public static final String MESSAGE = "This release is deliberately broken.";

	@Override
	public void run(ApplicationArguments arguments) {
		if (arguments.containsOption("throw")) {
			throw new IllegalStateException(MESSAGE);
		}
		if (arguments.containsOption("halt")) {
			System.out.println(MESSAGE);
			Runtime.getRuntime().halt(1);
		}
	}

}
