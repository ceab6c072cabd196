package io.submarine.cluster.benchmark.product;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.benchmark.CommandLoop;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.ProcessorTime;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Configuration;

/** A process with Boot applications that find their cluster under a DNS name. */
public final class NamedInstances {

	private final String name;

	private final Path folder;

	private final List<Cluster> clusters = new ArrayList<>();

	private NamedInstances(String name, Path folder) {
		this.name = name;
		this.folder = folder;
	}

	/**
	 * Starts the process, without any application yet.
	 * @param arguments the name with its port, and the folder of all data directories
	 */
	public static void main(String[] arguments) {
		NamedInstances all = new NamedInstances(arguments[0], Path.of(arguments[1]));
		CommandLoop
			.run(Map.of("start", all::start, "size", (request) -> all.size(), "processor-time", new ProcessorTime()));
	}

	/** Answers when the application has written an entry. */
	private Message start(Message request) {
		String host = request.text("host");
		Cluster cluster = new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.properties("submarine.server.addr=dns:" + this.name, "submarine.cluster.security.mode=none")
			.properties(host.isEmpty() ? new String[] { "submarine.cluster.role=client" }
					: new String[] { "submarine.cluster.self=" + host,
							"submarine.cluster.data-dir=" + this.folder.resolve(host) })
			.run()
			.getBean(Cluster.class);
		this.clusters.add(cluster);
		cluster.metadata().withTimeout(Duration.ofMinutes(1)).put("started", true);
		return Message.of("done");
	}

	private Message size() {
		System.gc();
		return Message.of("done")
			.with("leads", this.clusters.stream().anyMatch((cluster) -> cluster.view().role() == RaftRole.LEADER))
			.with("threads", ManagementFactory.getThreadMXBean().getThreadCount())
			.with("heap", ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
