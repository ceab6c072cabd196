package io.submarine.cluster.internal.integration.scheduling;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskContext;
import io.submarine.cluster.task.TaskHandler;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.context.ConfigurableApplicationContext;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
@InBothModes
class TaskHandlerTests {

	@RegisterExtension
	final Instances instances = new Instances(ClusterSchedulingAutoConfiguration.class);

	@Test
	void handlerReceivesTypedData() {
		ConfigurableApplicationContext context = this.instances.start(Handlers.class);
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		tasks.enqueue(Task.of("train", List.of(new Spec("a"))).id("1"));
		await().until(() -> tasks.find("train", "1").isEmpty());
		assertThat(context.getBean(Handlers.class).seen).containsExactly("1 a");
	}

	record Spec(String name) {
	}

	static class Handlers {

		final List<String> seen = new CopyOnWriteArrayList<>();

		@TaskHandler("train")
		void train(List<Spec> specs, TaskContext context) {
			this.seen.add(context.id() + " " + specs.get(0).name());
		}

	}

}
