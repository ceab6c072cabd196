package io.submarine.cluster.bridge.cloud;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.discovery.ClusterMemberCustomizer;
import io.submarine.cluster.discovery.MemberEvent;
import io.submarine.cluster.internal.concurrent.Scheduler;

import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Offers this process as an instance of its application while it accepts traffic. At a
 * stop, it keeps the web server open until callers have learned that the process has
 * left.
 */
final class ServiceRegistration implements ClusterMemberCustomizer, SmartLifecycle {

	static final String SERVICE = "service";

	static final String READY = "ready";

	private final Cluster cluster;

	private final Environment environment;

	private final Duration shutdownDelay;

	/** The ids of the first two members that were seen. */
	private final Set<String> members = ConcurrentHashMap.newKeySet();

	private volatile boolean ready;

	private volatile boolean offered;

	private volatile boolean running;

	ServiceRegistration(Cluster cluster, Environment environment, Duration shutdownDelay) {
		this.cluster = cluster;
		this.environment = environment;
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

	/** Under the names that Spring Boot Admin reads. */
	private void addManagement(Map<String, String> attributes) {
		int port = this.environment.getProperty("local.management.port", Integer.class, webPort());
		String root;
		if (port != webPort()) {
			attributes.putIfAbsent("management.port", String.valueOf(port));
			root = path("management.server.base-path", "");
		}
		else {
			root = path("server.servlet.context-path", "") + path("spring.mvc.servlet.path", "")
					+ path("spring.webflux.base-path", "");
		}
		attributes.putIfAbsent("management.context-path",
				root + path("management.endpoints.web.base-path", "/actuator"));
	}

	private String path(String property, String otherwise) {
		return StringUtils.trimTrailingCharacter(this.environment.getProperty(property, otherwise), '/');
	}

	@Override
	public void start() {
		this.running = true;
	}

	@Override
	public void stop() {
		this.running = false;
	}

	@Override
	public void stop(Runnable stopped) {
		stop();
		// A cluster of one process, as in a test, has no callers.
		if (this.offered && this.members.size() > 1) {
			Scheduler.SYSTEM.schedule(stopped, this.shutdownDelay, Runnable::run);
		}
		else {
			stopped.run();
		}
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/** A member stays registered while Spring pauses an idle test context. */
	@Override
	public boolean isPauseable() {
		return false;
	}

	/**
	 * After this process has left the cluster, before the web server refuses requests.
	 */
	@Override
	public int getPhase() {
		return SmartLifecycle.DEFAULT_PHASE - 1;
	}

}
