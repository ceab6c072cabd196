package io.submarine.cluster.internal.integration.scheduling;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.properties.TaskTypeProperty;
import io.submarine.cluster.internal.protocol.Registration;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskPolicy;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.task.Handler;
import io.submarine.cluster.internal.task.Schedules;
import io.submarine.cluster.internal.task.TaskTemplate;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.TaskHandler;
import org.slf4j.Logger;

/**
 * Combines the handler methods of an application context with the properties of their
 * types, and creates the handlers for the engine.
 */
final class HandlerFactory {

	private static final Logger logger = Loggers.get(ClusterTasks.class);

	private static final int MAX_CONCURRENCY = 1_000;

	private static final int DISABLED = 0;

	private final Services services;

	private final RunThreads threads;

	/** The method of each type, including the types of the failure callbacks. */
	private final Map<String, HandlerMethod> methods = new TreeMap<>();

	/** The properties of each type, by attribute. */
	private final Map<String, Map<String, TaskTypeProperty>> overrides = new HashMap<>();

	HandlerFactory(Services services, RunThreads threads) {
		this.services = services;
		this.threads = threads;
	}

	void add(HandlerMethod method) {
		for (String type : method.types) {
			HandlerMethod other = this.methods.put(method.callback ? TaskKeys.callbackType(type) : type, method);
			if (other != null) {
				String kind = method.callback ? "failure handler" : "handler";
				throw new ClusterStartException(
						"The task type '%s' has two %ss: %s, and %s.".formatted(type, kind, other, method),
						"Give each %s its own type, and define only one bean with that method.".formatted(kind));
			}
		}
	}

	/**
	 * Validates the settings of all added methods, and returns the handlers that are not
	 * disabled.
	 * @param properties the properties, starting with those of the highest precedence
	 */
	List<Handler> create(List<TaskTypeProperty> properties) {
		assign(properties);
		List<Handler> handlers = new ArrayList<>();
		this.methods.values().stream().distinct().forEach((method) -> {
			for (String handled : method.types) {
				String type = method.callback ? TaskKeys.callbackType(handled) : handled;
				Handler handler = create(type, method);
				if (!method.callback) {
					method.dataTypes().forEach((data) -> this.services.tasks().data().declare(type, data));
				}
				else if (!this.methods.containsKey(handled)) {
					logger.warn(
							"{} names the task type '{}', which has no @TaskHandler in this application context. "
									+ "The method is called only for failures on instances that have both handlers.",
							method, handled);
				}
				if (isDisabled(type) || isDisabled(handled)) {
					logger.info(
							"This instance runs no tasks of type '{}', because a property sets their concurrency to 0",
							type);
				}
				else {
					handlers.add(handler);
				}
			}
		});
		return handlers;
	}

	private void assign(List<TaskTypeProperty> properties) {
		Set<String> unused = new TreeSet<>();
		for (TaskTypeProperty property : properties) {
			List<String> types = property.matches(this.methods.keySet(), this.services.applicationName());
			if (types.size() > 1) {
				throw new ClusterStartException(
						"The property %s is ambiguous, because it matches the task types %s.".formatted(property.name(),
								types),
						"Enclose the exact type in brackets, as in %s[%s].%s.".formatted(TaskTypeProperty.PREFIX,
								types.getFirst(), property.attribute()));
			}
			if (types.isEmpty()) {
				unused.add(property.name());
			}
			else {
				this.overrides.computeIfAbsent(types.getFirst(), (type) -> new HashMap<>())
					.putIfAbsent(Objects.requireNonNull(property.attribute()), property);
			}
		}
		if (!unused.isEmpty()) {
			logger.warn("The properties {} have no effect, because this application context has no handler for their "
					+ "task types. It has handlers for the types {}.", unused, this.methods.keySet());
		}
	}

	private Attributes attributes(String type, HandlerMethod method) {
		return method.attributes.overriddenBy(this.overrides.getOrDefault(type, Map.of()));
	}

	private boolean isDisabled(String type) {
		HandlerMethod method = this.methods.get(type);
		return method != null && concurrency(attributes(type, method), method.settings) == DISABLED;
	}

	/** Only a property can disable a handler, because an annotation has no reason to. */
	private static int concurrency(Attributes attributes, TaskHandler settings) {
		String override = Objects.requireNonNullElse(attributes.override("concurrency"), "");
		if (override.isEmpty() ? settings.concurrency() == TaskHandler.SHARED
				: override.equals(String.valueOf(TaskHandler.SHARED))) {
			return TaskHandler.SHARED;
		}
		return attributes.number("concurrency", settings.concurrency(), override.isEmpty() ? 1 : DISABLED,
				MAX_CONCURRENCY);
	}

	private Handler create(String type, HandlerMethod method) {
		TaskHandler values = method.settings;
		Attributes checked = attributes(type, method);
		TaskPolicy.Builder policy = TaskPolicy.newBuilder()
			.setMaxRunning(checked.number("maxRunning", values.maxRunning(), 0, Integer.MAX_VALUE))
			.setMaxPerGroup(checked.number("maxPerGroup", values.maxPerGroup(), 0, Integer.MAX_VALUE))
			.setMaxRetries(checked.number("maxRetries", values.maxRetries(), 0, Integer.MAX_VALUE))
			.setMaxCrashes(checked.number("maxCrashes", values.maxCrashes(), 0, Integer.MAX_VALUE))
			.setBackOffMillis(Schedules.millis(checked.duration("backOff", values.backOff(), 0)))
			// A callback that is disabled here is still stored, for other instances.
			.setCallback(this.methods.containsKey(TaskKeys.callbackType(type)));
		Optional.ofNullable(checked.rate("rate", values.rate())).ifPresent(policy::setRate);
		Optional.ofNullable(checked.rate("ratePerGroup", values.ratePerGroup())).ifPresent(policy::setGroupRate);
		TaskTemplate tasks = this.services.tasks();
		return new Handler(Registration.newBuilder().setKey(TaskKeys.of(type, "")).setPolicy(policy).build(),
				concurrency(checked, values), checked.timeout(values.timeout()), this.threads
					.dispatcher((run) -> this.threads.decorate(() -> tasks.run(run, () -> method.invoke(run))).run()));
	}

}
