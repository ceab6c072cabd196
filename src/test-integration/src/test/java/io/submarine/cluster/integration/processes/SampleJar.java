package io.submarine.cluster.integration.processes;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the sample application as Spring Boot recommends for production, from an extracted
 * jar with a class data sharing archive.
 */
public final class SampleJar {

	static final Path BUILT = Path.of("../../sample-app/target/sample-app.jar").toAbsolutePath().normalize();

	private static @Nullable Path folder;

	private SampleJar() {
	}

	/**
	 * Runs the sample.
	 * @param arguments its arguments
	 * @return the command
	 */
	public static synchronized List<String> command(List<String> arguments) {
		Path present = folder;
		if (present == null) {
			present = ClassArchive.folder(List.of(BUILT), SampleJar::make);
			folder = present;
		}
		List<String> command = run(present, arguments);
		command.add(1, ClassArchive.use(present));
		return command;
	}

	private static List<String> run(Path folder, List<String> arguments) {
		List<String> command = new ArrayList<>(Jvm.java());
		command.addAll(List.of("-jar", folder.resolve(BUILT.getFileName()).toString()));
		command.addAll(arguments);
		return command;
	}

	private static void make(Path folder) {
		List<String> command = new ArrayList<>(Jvm.java());
		command.addAll(List.of("-Djarmode=tools", "-jar", BUILT.toString(), "extract", "--force", "--destination",
				folder.toString()));
		OwnedProcess unpacking = OwnedProcess.start(command, folder, folder.resolve("unpack.log"));
		assertThat(unpacking.awaitEnd(ClassArchive.LIMIT)).as("exit code").hasValue(0);
		ClassArchive.write(folder,
				run(folder,
						List.of("--server.port=0", "--server.address=127.0.0.1",
								"--submarine.cluster.data-dir=" + folder.resolve("data"))),
				"Started SampleApplication");
	}

}
