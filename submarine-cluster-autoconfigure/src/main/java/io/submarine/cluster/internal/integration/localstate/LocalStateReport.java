package io.submarine.cluster.internal.integration.localstate;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.integration.localstate.Checks.Check;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.member.MemberEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Reports the state that is local to each instance, once the member directory contains
 * two instances of this application. The checks run only once, and never run on a single
 * instance. This class is thread-safe.
 */
public final class LocalStateReport {

	static final String IGNORE = "submarine.cluster.local-state.ignore";

	private static final Logger logger = Loggers.get(LocalStateReport.class);

	private final ConfigurableListableBeanFactory beans;

	private final @Nullable Services services;

	private final Set<String> sharedCaches;

	private final Set<String> ignored;

	/**
	 * The member IDs of this application's instances.
	 */
	@GuardedBy("this")
	private final Set<String> instances = new HashSet<>();

	/**
	 * Whether the context has been refreshed. Spring calls a {@code SchedulingConfigurer}
	 * only then, which can be after the first member events.
	 */
	@GuardedBy("this")
	private boolean refreshed;

	private volatile @Nullable List<Finding> findings;

	LocalStateReport(ConfigurableListableBeanFactory beans, @Nullable Services services, Set<String> sharedCaches,
			Set<String> ignored) {
		this.beans = beans;
		this.services = services;
		this.sharedCaches = sharedCaches;
		this.ignored = ignored;
	}

	/**
	 * Returns the findings that are not ignored.
	 * @return the findings, or an empty {@code Optional} if no second instance has joined
	 * yet
	 */
	public Optional<List<Finding>> findings() {
		return Optional.ofNullable(this.findings);
	}

	@EventListener
	synchronized void onMember(MemberEvent event) {
		ClusterMember member = event.member();
		if (this.findings != null || this.services == null || !this.services.clusterName().equals(member.cluster())) {
			return;
		}
		// The directory already reflects the event, so a member that has left has no
		// application name.
		String application = this.services.applicationName();
		if (!application.equals(this.services.members().applicationName(member))) {
			this.instances.remove(member.id());
		}
		else if (this.instances.add(member.id())) {
			reportIfDue();
		}
	}

	@EventListener
	synchronized void onRefresh(ContextRefreshedEvent event) {
		if (this.beans.equals(event.getApplicationContext().getAutowireCapableBeanFactory())) {
			this.refreshed = true;
			if (this.instances.size() > 1) {
				// The checks must not delay the startup.
				Scheduler.SYSTEM.newPool("cluster-local-state", 1).execute(this::reportIfDue);
			}
		}
	}

	private synchronized void reportIfDue() {
		if (this.findings == null && this.services != null && this.refreshed && this.instances.size() > 1) {
			List<Finding> found = inspect();
			log(this.services.applicationName(), found);
			this.findings = found;
		}
	}

	List<Finding> inspect() {
		List<Check> checks = Checks.all(this.sharedCaches);
		warnOfUnknownIds(checks.stream().map(Check::id).toList());
		Components components = new Components(this.beans);
		return checks.stream()
			.filter((check) -> !this.ignored.contains(check.id()))
			.flatMap((check) -> run(check, components).stream())
			.filter((finding) -> !this.ignored.contains(finding.id()))
			.toList();
	}

	private static List<Finding> run(Check check, Components components) {
		try {
			return check.run(components);
		}
		catch (RuntimeException | LinkageError ex) {
			logger.debug("The check '{}' for local state failed", check.id(), ex);
			return List.of(new Finding(check.id(),
					"This check failed with %s, so it is unknown whether the state is shared."
						.formatted(ex.getClass().getName()),
					"To see the cause, enable debug logging for %s.".formatted(logger.getName())));
		}
	}

	private void warnOfUnknownIds(List<String> known) {
		List<String> unknown = this.ignored.stream().filter((id) -> !known.contains(id.split(":", 2)[0])).toList();
		if (!unknown.isEmpty()) {
			logger.warn("{} contains the unknown IDs {}, which have no effect. The valid IDs are {}.", IGNORE, unknown,
					known);
		}
	}

	/**
	 * Logs one message for each kind of finding, because many log formats replace the
	 * line breaks within a message.
	 */
	static void log(String application, List<Finding> found) {
		if (found.isEmpty()) {
			return;
		}
		logger.warn("Application '{}' is running on several instances, but the following state is still local to "
				+ "each instance. The list may be incomplete, because only existing beans were inspected. If an "
				+ "item is intended, add its ID to {}.", application, IGNORE);
		Map<String, List<String>> idsByAdvice = new LinkedHashMap<>();
		for (Finding finding : found) {
			idsByAdvice.computeIfAbsent(finding.problem() + " " + finding.remedy(), (advice) -> new ArrayList<>())
				.add("[" + finding.id() + "]");
		}
		idsByAdvice.forEach((advice, ids) -> logger.warn("{} {}", String.join(" ", ids), advice));
	}

}
