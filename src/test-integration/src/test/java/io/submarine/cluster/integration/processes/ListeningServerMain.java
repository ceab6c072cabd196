package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.LeaderChangedEvent;
import io.submarine.cluster.autoconfigure.ClusterAutoConfiguration;
import io.submarine.cluster.autoconfigure.ClusterCustomizer;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.internal.event.ClusterEventListeners;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;

/**
 * A Spring Boot application with a server and three listeners for events of type
 * {@value #TYPE}. One listener prints the events, one never returns, and one always
 * throws. The process exits when the test's JVM exits.
 */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration(ClusterAutoConfiguration.class)
public class ListeningServerMain {

	/** The type name of the published events. */
	public static final String TYPE = "numbered";

	/**
	 * The published event.
	 *
	 * @param number which one
	 */
	@ClusterEventType(TYPE)
	public record Numbered(int number) {

	}

	/** Printed as soon as the process starts. */
	public static final String BEGUN = "process begun";

	/** Printed when the listeners have determined their position in the change feed. */
	public static final String LISTENING = "listening";

	/** Printed for each event, with its revision and id. */
	public static final String RECEIVED = "received %s %s.%n";

	/** Printed when the listener is notified of a gap. */
	public static final String GAP = "gap of the printing listener: ";

	/** Printed when the leader changes, followed by its address. */
	public static final String LEADER = "led by ";

	public static void main(String[] arguments) throws IOException {
		System.out.println(BEGUN);
		ConfigurableApplicationContext context = new SpringApplicationBuilder(ListeningServerMain.class)
			.web(WebApplicationType.NONE)
			.properties("submarine.cluster.self=" + arguments[0], "submarine.server.addr=" + arguments[1],
					"submarine.cluster.data-dir=" + arguments[2])
			.run(Arrays.copyOfRange(arguments, 3, arguments.length));
		var _ = context.getBean(ClusterEventListeners.class)
			.positioned(ClusterProcesses.CLUSTER)
			.thenRun(() -> System.out.println(LISTENING));
		EventLoopWatchdog.startIfEnabled();
		ServerMain.obey(context.getBean(JRaftClusterServer.class));
	}

	@ClusterEventListener(id = "slow")
	void neverReturn(Numbered event) throws InterruptedException {
		new CountDownLatch(1).await();
	}

	@ClusterEventListener(id = "throwing")
	void fail(Numbered event) {
		throw new IllegalStateException("always");
	}

	@EventListener
	void led(LeaderChangedEvent event) {
		System.out.println(LEADER + event.leader());
	}

	@Bean
	ClusterCustomizer options() {
		return (options) -> {

			options.setListenerShutdownTimeout(Duration.ofMillis(500));
		};
	}

	@Bean
	Printing printing() {
		return new Printing();
	}

	/** A separate bean, since a bean is notified of the gaps of all its listeners. */
	static class Printing {

		@ClusterEventListener(id = "printing")
		void print(ClusterEvent<Numbered> event) {
			System.out.printf(RECEIVED, event.revision(), event.id());
		}

		@ClusterEventListener
		void missed(FeedGap gap) {
			System.out.println(GAP + gap);
		}

	}

}
