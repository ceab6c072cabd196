package io.submarine.examples;

import io.submarine.cluster.Cluster;

import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.StringUtils;
import org.springframework.web.client.RestClient;

/**
 * Starts additional instances of an example application and creates HTTP clients for
 * them.
 */
final class Instances {

	private Instances() {
	}

	static ConfigurableApplicationContext join(ApplicationContext first, Class<?> application, String... more) {
		String address = first.getBean(Cluster.class).server().orElseThrow().address().toString();
		String[] arguments = { "--submarine.server.addr=" + address, "--submarine.cluster.role=client",
				"--server.port=0" };
		return SpringApplication.run(application, StringUtils.concatenateStringArrays(arguments, more));
	}

	static RestClient clientOf(ApplicationContext instance) {
		return RestClient.create("http://127.0.0.1:" + instance.getEnvironment().getProperty("local.server.port"));
	}

}
