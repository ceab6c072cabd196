package io.submarine.sample.interpreter;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.workbench.InterpreterStart;
import io.submarine.sample.SampleApplication;
import io.submarine.sample.cluster.DatabaseAddress;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import org.springframework.boot.system.ApplicationHome;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.stereotype.Component;

/**
 * Builds the command line that launches an interpreter process. The program and the
 * cluster addresses come from this server's own configuration. A start request can choose
 * only the interpreter group, so another member cannot make this server run a different
 * program.
 */
@Component
class InterpreterCommand {

	/**
	 * Prefixes of the properties that an interpreter inherits from this server, such as
	 * security settings and user passwords. They are passed in an environment variable,
	 * because every user of the machine can read command-line arguments.
	 */
	private static final List<String> SHARED = List.of("submarine.cluster.security.", "submarine.cluster.environment",
			"sample.access.", "sample.login", "sample.token", "spring.ssl.", "spring.datasource.");

	private static final String JSON = "SPRING_APPLICATION_JSON";

	private final InterpreterSettings settings;

	private final ConfigurableEnvironment environment;

	InterpreterCommand(InterpreterSettings settings, ConfigurableEnvironment environment) {
		this.settings = settings;
		this.environment = environment;
	}

	ProcessBuilder of(Cluster cluster, InterpreterStart start) {
		List<String> command = new ArrayList<>(
				this.settings.command().isEmpty() ? standard() : this.settings.command());
		String address = this.environment.getProperty("server.address");
		if (address != null) {
			command.add("--server.address=" + address);
		}
		String property = cluster.name().replace('-', '.') + ".addr";
		command.add("--%s=%s".formatted(property, addresses(cluster)));
		command.addAll(this.settings.arguments());
		command.addAll(start.arguments());
		ProcessBuilder builder = new ProcessBuilder(command);
		builder.environment().compute(JSON, (name, present) -> withShared(present));
		return builder;
	}

	private String withShared(@Nullable String present) {
		ObjectNode json = (present != null) ? (ObjectNode) JsonMapper.shared().readTree(present)
				: JsonMapper.shared().createObjectNode();
		this.environment.getPropertySources()
			.stream()
			.filter(EnumerablePropertySource.class::isInstance)
			.flatMap((source) -> Stream.of(((EnumerablePropertySource<?>) source).getPropertyNames()))
			.filter((name) -> SHARED.stream().anyMatch(name::startsWith))
			.forEach((name) -> json.put(name, this.environment.getProperty(name)));
		return json.toString();
	}

	/**
	 * Returns the address setting of the interpreter. In database mode, the servers have
	 * no cluster port, so the interpreter connects to the database itself.
	 */
	private String addresses(Cluster cluster) {
		return DatabaseAddress.of(cluster.name(), this.environment)
			.orElseGet(() -> cluster.view()
				.servers()
				.stream()
				.map(ServerAddress::toString)
				.collect(Collectors.joining(",")));
	}

	/**
	 * Returns the default command, which runs this application with the same Java
	 * installation and the same jar. If the application is not running from a jar, the
	 * command uses the current classpath.
	 */
	private List<String> standard() {
		List<String> command = new ArrayList<>(
				List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m",
						// The home directory contains the cluster's generated secret.
						"-Duser.home=" + System.getProperty("user.home"),
						// These options halve the startup time. Peak performance does
						// not matter, because the code of notes runs in a separate
						// process.
						"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
		File source = new ApplicationHome(SampleApplication.class).getSource();
		command.addAll((source != null && source.isFile()) ? List.of("-jar", source.getPath())
				: List.of("-cp", System.getProperty("java.class.path"), SampleApplication.class.getName()));
		boolean secured = this.environment.matchesProfiles("secured");
		command.add("--spring.profiles.active=interpreter" + (secured ? ",secured" : ""));
		return command;
	}

}
