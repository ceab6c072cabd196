package io.submarine.cluster.internal.integration.cloud;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.event.PhasedLifecycle;
import io.submarine.cluster.internal.properties.WebPaths;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.member.ClusterMemberCustomizer;
import io.submarine.cluster.member.MemberEvent;

import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/**
 * Advertises this instance for service discovery under its application name while it
 * accepts traffic. During shutdown, this class keeps the web server running for a
 * configurable delay, so that callers have time to learn that the instance has left the
 * cluster.
 */
final class ServiceRegistration extends PhasedLifecycle implements ClusterMemberCustomizer {

	/**
	 * Stops this bean after the instance has left the cluster, but before the web server
	 * starts rejecting requests.
	 */
	private static final int PHASE = DEFAULT_PHASE - 1;

	static final String SERVICE = "service";

	static final String READY = "ready";

	private final Cluster cluster;

	private final Environment environment;

	private final WebPaths paths;

	private final Duration shutdownDelay;

	/**
	 * The IDs of the first two members that were observed. Two IDs are enough to tell
	 * whether the cluster has had more than one member.
	 */
	private final Set<String> members = ConcurrentHashMap.newKeySet();

	private volatile boolean ready;

	private volatile boolean offered;

	ServiceRegistration(Cluster cluster, Environment environment, WebPaths paths, Duration shutdownDelay) {
		super(PHASE);
		this.cluster = cluster;
		this.environment = environment;
		this.paths = paths;
		this.shutdownDelay = shutdownDelay;
	}

	void setReady(boolean ready) {
		if (this.ready != ready && webPort() > 0) {
			this.ready = ready;
			if (ready) {
				this.offered = true;
			}
			this.cluster.refreshAttributes();
		}
	}

	@EventListener
	void seen(MemberEvent event) {
		if (this.members.size() < 2) {
			this.members.add(event.member().id());
		}
	}

	private int webPort() {
		return this.environment.getProperty("local.server.port", Integer.class, 0);
	}

	@Override
	public void customize(Map<String, String> attributes) {
		attributes.putIfAbsent(SERVICE, this.environment.getProperty("spring.application.name", "application"));
		if (webPort() > 0) {
			attributes.put(READY, String.valueOf(this.ready));
			addManagement(attributes);
		}
	}

	/**
	 * Adds the Actuator port and base path to the member attributes, using the attribute
	 * names that Spring Boot Admin expects.
	 */
	private void addManagement(Map<String, String> attributes) {
		int port = this.environment.getProperty("local.management.port", Integer.class, webPort());
		boolean separatePort = port != webPort();
		if (separatePort) {
			attributes.putIfAbsent("management.port", String.valueOf(port));
		}
		attributes.putIfAbsent("management.context-path", this.paths.actuator(separatePort));
	}

	@Override
	public void stop(Runnable stopped) {
		stop();
		// Skip the delay if this instance was never advertised or is the only member, as
		// in a test, because it then has no callers.
		if (this.offered && this.members.size() > 1) {
			Scheduler.SYSTEM.schedule(stopped, this.shutdownDelay, Runnable::run);
		}
		else {
			stopped.run();
		}
	}

}
