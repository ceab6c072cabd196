package io.submarine.cluster.internal.integration.scheduling;

import java.lang.reflect.Method;

import io.micrometer.common.KeyValue;
import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.job.ClusterScheduler;

import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation.LowCardinalityKeyNames;
import org.springframework.util.ClassUtils;

/**
 * Records the runs of a registered job with the observation that Spring uses for
 * {@code @Scheduled} methods. The job's name takes the place of the method's name,
 * because many jobs can share one lambda expression.
 */
final class ObservedTask extends DefaultScheduledTaskObservationConvention implements Runnable {

	private static final Method RUN = ClassUtils.getMethod(Runnable.class, "run");

	private final String job;

	private final Runnable task;

	private final ObservationRegistry registry;

	ObservedTask(String job, Runnable task, ObservationRegistry registry) {
		this.job = job;
		this.task = task;
		this.registry = registry;
	}

	@Override
	public void run() {
		observe(new ScheduledTaskObservationContext(this.task, RUN), this, this.registry, this.task);
	}

	/** Returns a task that awaits an annotated method, and is observed as Spring's is. */
	static Runnable of(AwaitedMethod target, ObservationRegistry registry) {
		return () -> observe(new ScheduledTaskObservationContext(target.bean(), target.method()),
				new DefaultScheduledTaskObservationConvention(), registry, () -> target.call(registry));
	}

	private static void observe(ScheduledTaskObservationContext context,
			DefaultScheduledTaskObservationConvention convention, ObservationRegistry registry, Runnable work) {
		ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION
			.observation(null, convention, () -> context, registry)
			.observe(() -> {
				work.run();
				context.setComplete(true);
			});
	}

	@Override
	public String getContextualName(ScheduledTaskObservationContext context) {
		return "task " + this.job;
	}

	@Override
	protected KeyValue codeFunction(ScheduledTaskObservationContext context) {
		return KeyValue.of(LowCardinalityKeyNames.CODE_FUNCTION, this.job);
	}

	@Override
	protected KeyValue codeNamespace(ScheduledTaskObservationContext context) {
		return KeyValue.of(LowCardinalityKeyNames.CODE_NAMESPACE, ClusterScheduler.class.getName());
	}

}
