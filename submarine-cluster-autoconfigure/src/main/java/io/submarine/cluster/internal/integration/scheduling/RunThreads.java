package io.submarine.cluster.internal.integration.scheduling;

import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.support.concurrent.BriefRuns;
import io.submarine.cluster.internal.support.concurrent.IsolatedThreads;
import io.submarine.cluster.internal.task.Run;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.CompositeTaskDecorator;
import org.springframework.util.function.SingletonSupplier;

/**
 * Gives each run a new thread. On a pooled thread, a run would see the user, the tenant
 * and any other thread-local variable that an earlier run has left behind. Thread-safe.
 */
final class RunThreads {

	static final String BEAN = "submarine.runThreads";

	private final ThreadFactory threads;

	/** Is null if all threads are virtual, or if there may be only one carrier thread. */
	private final @Nullable BriefRuns brief;

	private final Supplier<TaskDecorator> decorator;

	RunThreads(ConfigurableApplicationContext context, ObjectProvider<TaskDecorator> decorators) {
		boolean virtual = context.getEnvironment().getProperty("spring.threads.virtual.enabled", boolean.class, false);
		ClassLoader loader = context.getBeanFactory().getBeanClassLoader();
		this.threads = new IsolatedThreads("cluster-task", virtual, loader);
		this.brief = (virtual || Runtime.getRuntime().availableProcessors() == 1) ? null
				: new BriefRuns(this.threads, new IsolatedThreads("cluster-brief-task", true, loader));
		this.decorator = SingletonSupplier.of(() -> new CompositeTaskDecorator(decorators.orderedStream().toList()));
	}

	/**
	 * Returns the dispatcher of one handler, which starts a thread that executes a run or
	 * passes it on. The calling thread executes no code of the application.
	 */
	Consumer<Run> dispatcher(Consumer<Run> work) {
		Executor executor = (this.brief != null) ? this.brief.newExecutor()
				: (task) -> this.threads.newThread(task).start();
		return (run) -> executor.execute(() -> {
			try {
				work.accept(run);
			}
			catch (RuntimeException | Error ex) {
				if (!run.cannotStart(ex)) {
					throw ex;
				}
			}
		});
	}

	/** Applies the application's decorators, as Spring Boot does for its executors. */
	Runnable decorate(Runnable work) {
		return this.decorator.get().decorate(work);
	}

}
