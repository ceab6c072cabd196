package io.submarine.cluster.integration.processes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.metadata.ClusterLease;
import io.submarine.cluster.metadata.MetadataChange;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.awaitility.Awaitility.await;

/**
 * A Spring Boot client that registers as a member. It uses a watch, a listener, a lease
 * and a lock, and prints what happens to each. The arguments are the server list and the
 * member name. The process exits when the test's JVM exits.
 */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration(ClusterAutoConfiguration.class)
public class WitnessMain {

	public static void main(String[] arguments) throws IOException {
		String name = arguments[1];
		ConfigurableApplicationContext context = new SpringApplicationBuilder(WitnessMain.class)
			.web(WebApplicationType.NONE)
			.properties("submarine.server.addr=" + arguments[0], "submarine.cluster.role=client",
					"submarine.cluster.security.mode=none", "submarine.cluster.operation-timeout=30s",
					"submarine.cluster.data-dir=" + name, "submarine.interpreter.group-id=" + name)
			.run();
		Cluster cluster = context.getBean(Cluster.class);
		cluster.metadata().watchKey("witnessed/" + name, String.class, new Printer(), WatchOptions.fromNow());
		ClusterLease lease = cluster.metadata().leases().hold(Duration.ofHours(1));
		lease.onLost(() -> System.out.println("lease lost"));
		await().atMost(ClusterProcesses.LIMIT).until(() -> cluster.self().isPresent());
		ClusterLock lock = cluster.locks().acquire("of-" + name);
		cluster.metadata().put("lease/" + name, lease.id());
		System.out.println("witness ready");
		BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String line = in.readLine(); line != null; line = in.readLine()) {
			cluster.metadata().put("witnessed/" + name, line);
			cluster.events().publish(new ListeningServerMain.Numbered(1));
			System.out.println(lock.isHeld() ? "lock held" : "lock lost");
		}
		Runtime.getRuntime().halt(1);
	}

	@Bean
	ListeningServerMain.Printing printing() {
		return new ListeningServerMain.Printing();
	}

	private static final class Printer implements WatchListener<MetadataChange<String>> {

		@Override
		public void onNext(MetadataChange<String> change) {
			System.out.println("watched " + change.entry().value());
		}

		@Override
		public void onGap(FeedGap gap) {
			System.out.println("gap in the watch");
		}

	}

}
