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
		ScheduledTaskObservationContext context = new ScheduledTaskObservationContext(this.task, RUN);
		ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION
			.observation(null, this, () -> context, this.registry)
			.observe(() -> {
				this.task.run();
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
