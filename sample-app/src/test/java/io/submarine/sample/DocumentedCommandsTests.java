package io.submarine.sample;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the shell commands of the documentation against the sample. The documentation
 * tests that do not need the sample are in {@code src/test-docs}.
 */
class DocumentedCommandsTests {

	private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

	private static final Pattern BLOCK = Pattern.compile("(?s)```(\\w*)\n(.*?)```");

	/** Matches an indented code block that follows an empty line. */
	private static final Pattern COMMANDS = Pattern.compile("(?<=\n\n)(?: {4}[^\n]+\n)+");

	private static final String TOKEN_OPTION = "-H @sample-app/.cluster/authorization ";

	/** Commands that run on any machine. */
	private static final Set<String> SHELL = Set.of("export", "openssl", "umask");

	/**
	 * Runs the curl commands against a sample server, and also runs the portable shell
	 * commands. The curl commands of the sample's README must send the token. All other
	 * commands must invoke an executable script, Maven, Java or Git.
	 */
	@Test
	void shellCommandsInTheGuidesSucceedAgainstTheSampleApplication(@TempDir Path folder) throws Exception {
		try (SampleServer server = SampleServer.start("management.endpoint.cluster.access=unrestricted",
				"management.endpoint.cluster.show-entries=keys",
				"management.endpoint.clusterbackup.access=read-only")) {
			for (Path page : pages()) {
				for (String command : commands(page)) {
					String program = command.replaceFirst(" .*", "");
					if (program.equals("curl")) {
						if (page.startsWith(ROOT.resolve("sample-app")) && !command.contains("/actuator/health")) {
							assertThat(command).contains(TOKEN_OPTION);
						}
						run(command.replaceAll("http://[^/]+/", server.uri("/").toString())
							.replaceAll(" &$", "")
							.replace(TOKEN_OPTION, "")
							.replace("/var/backups", folder.toString()));
					}
					else if (SHELL.contains(program)) {
						run(command.replace("/etc/submarine", folder.toString()));
					}
					else if (program.contains("/")) {
						assertThat(ROOT.resolve(program)).isExecutable();
					}
					else {
						assertThat(program).as("%s: %s", page, command).isIn("mvn", "java", "git");
					}
				}
			}
		}
	}

	/**
	 * Runs a shell command. A streaming request ({@code curl -N}) never finishes, so a
	 * timeout (exit code 28) is the expected result for it.
	 */
	private static void run(String command) throws IOException, InterruptedException {
		boolean stream = command.contains(" -N ");
		String options = "--silent --show-error --fail-with-body --noproxy '*' --max-time " + (stream ? 1 : 5);
		Process process = new ProcessBuilder("bash", "-c", command.replaceFirst("curl", "curl " + options))
			.redirectErrorStream(true)
			.start();
		String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
		if (command.endsWith("/recover")) {
			assertThat(output).contains("the cluster needs no recovery");
			return;
		}
		assertThat(process.exitValue()).as("%s: %s", command, output).isEqualTo(stream ? 28 : 0);
	}

	private static List<String> commands(Path page) throws IOException {
		String text = BLOCK.matcher(Files.readString(page)).replaceAll("");
		return COMMANDS.matcher(text)
			.results()
			.flatMap((block) -> block.group().replace("\\\n", " ").lines())
			.map((line) -> line.replaceFirst("  +#.*", "").strip())
			.toList();
	}

	private static List<Path> pages() throws IOException {
		List<Path> pages = new ArrayList<>();
		for (Path folder : List.of(ROOT, ROOT.resolve("docs"), ROOT.resolve("examples"), ROOT.resolve("benchmarks"),
				ROOT.resolve("sample-app"))) {
			try (Stream<Path> files = Files.list(folder)) {
				pages.addAll(files.filter((file) -> file.toString().endsWith(".md")).sorted().toList());
			}
		}
		return pages;
	}

}
