package io.submarine.cluster.benchmark.product;

import java.util.Map;

import io.submarine.cluster.ClusterRole;
import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.benchmark.server.ServerProgram;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** A server process with a listener, as an application has them. */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration(ClusterAutoConfiguration.class)
public class EventServer {

	/** The name that {@code submarine.server.addr} gives. */
	static final String CLUSTER = "submarine-server";

	private final Arrivals arrivals = new Arrivals(1);

	/**
	 * Starts one server of a cluster.
	 * @param arguments own address, all addresses, data folder
	 */
	public static void main(String[] arguments) {
		ConfigurableApplicationContext context = new SpringApplicationBuilder(EventServer.class)
			.web(WebApplicationType.NONE)
			.properties("submarine.cluster.self=" + arguments[0], "submarine.server.addr=" + arguments[1],
					"submarine.cluster.data-dir=" + arguments[2])
			.run();
		ClusterServer server = context.getBean(ClusterServer.class);
		ClusterEventPublisher events = context.getBean(ClusterEventPublisher.class);
		Arrivals arrivals = context.getBean(EventServer.class).arrivals;
		ServerProgram.run(() -> status(server.view()), Map.of("reset", (request) -> arrivals.reset(), "arrivals",
				(request) -> arrivals.state(), "catch-up", (request) -> CatchUp.run(events, request)));
	}

	private static ServerProgram.Status status(ClusterView view) {
		return new ServerProgram.Status(view.role() == ClusterRole.LEADER, view.appliedIndex());
	}

	@ClusterEventListener
	void on(Stamp stamp) {
		this.arrivals.arrived(stamp);
	}

}
