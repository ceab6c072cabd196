package io.submarine.cluster.integration.boot;

import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.metadata.ClusterMetadataOperations;

import org.springframework.aot.AotDetector;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Starts the AOT-processed application as a server, and then again as a client of that
 * server. The only argument is the server's data directory.
 */
public final class ProcessedMain {

	/** Printed when the client has read the server's entry. */
	static final String DONE = "server and client of one processed application";

	private ProcessedMain() {
	}

	public static void main(String[] arguments) {
		System.setProperty(AotDetector.AOT_ENABLED, "true");
		try (ConfigurableApplicationContext server = run("--submarine.cluster.data-dir=" + arguments[0])) {
			server.getBean(ClusterMetadataOperations.class).put("who", "the server");
			String address = server.getBean(ClusterServer.class).address().toString();
			try (ConfigurableApplicationContext client = run("--submarine.server.addr=" + address,
					"--submarine.cluster.role=client")) {
				String read = client.getBean(ClusterMetadataOperations.class).get("who", String.class).orElse("nobody");
				if (read.equals("the server") && client.getBeanProvider(ClusterServer.class).getIfAvailable() == null) {
					System.out.println(DONE);
				}
			}
		}
	}

	private static ConfigurableApplicationContext run(String... arguments) {
		SpringApplication application = new SpringApplication(ProcessedApplication.class);
		// Spring locates the generated AOT code by the name of the main application
		// class.
		application.setMainApplicationClass(ProcessedApplication.class);
		return application.run(arguments);
	}

}
