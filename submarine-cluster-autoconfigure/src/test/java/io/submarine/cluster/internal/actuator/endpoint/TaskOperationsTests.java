package io.submarine.cluster.internal.actuator.endpoint;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import brave.handler.MutableSpan;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.internal.actuator.endpoint.ClusterEndpoint.ShowEntries;
import io.submarine.cluster.internal.actuator.metrics.ClusterMetrics;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.observation.ObservedClient;
import io.submarine.cluster.internal.client.observation.TestTracer;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.integration.scheduling.ScheduledJobsRegistrar;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.stats.ReplicaView;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskHandler;
import io.submarine.cluster.task.TaskInfo;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests how the endpoint, the meters and the traces show the tasks of a real cluster. */
@Tag("server")
@InBothModes
class TaskOperationsTests {

	private static final String CLUSTER = "submarine-server";

	private static final String NAME = "spring.application.name=shop";

	@RegisterExtension
	final Instances instances = new Instances(TaskSchedulingAutoConfiguration.class, ScheduledJobsRegistrar.class);

	private ClusterParts parts;

	@Test
	void operatorSeesStopsRetriesAndCancelsTasks() {
		ConfigurableApplicationContext context = start();
		MeterRegistry meters = new SimpleMeterRegistry();
		new ClusterMetrics(List.of(this.parts), null).bindTo(meters);
		ClusterTasks tasks = context.getBean(ClusterTasks.class);
		tasks.enqueue(Task.of("mail", "fail").id("a").group("alice"));
		tasks.enqueue(Task.of("mail", "hang").id("b"));
		tasks.enqueue(Task.of("lost", "data").id("c"));
		await().untilAsserted(() -> assertThat(Tasks.types(this.parts.services()).types())
			.extracting("type", "waiting", "running", "failed", "workers")
			.containsExactly(tuple("shop/lost", 1, 0, 0, 0), tuple("shop/mail", 0, 1, 1, 1)));
		await().ignoreExceptions().untilAsserted(() -> {
			this.parts.cluster().metadata().put("tick", 1);
			assertThat(meters.get("submarine.cluster.tasks.failed").tag("type", "shop/mail").gauge().value()).isOne();
			assertThat(meters.get("submarine.cluster.tasks.overdue").tag("type", "shop/lost").gauge().value())
				.isPositive();
			assertThat(meters.get("submarine.cluster.quota.size").tag("quota", "tasks").gauge().value()).isPositive();
		});
		ReplicaView unchanging = this.parts.server().replica().orElseThrow();
		assertThat(unchanging.taskTypes()).hasSize(2);
		long overdue = unchanging.taskTypes().get(0).getOverdueMillis();
		await().until(() -> unchanging.taskTypes().get(0).getOverdueMillis() > overdue);
		assertThat(list(ShowEntries.NONE, "all", null).getStatus()).isEqualTo(403);
		assertThat(list(ShowEntries.KEYS, "odd", null).getStatus()).isEqualTo(404);
		assertThat(list(ShowEntries.KEYS, "all", null).getBody().toString()).contains("group=alice", "next=a")
			.doesNotContain("SECRET");
		assertThat(list(ShowEntries.KEYS, "all", "a").getBody().toString()).contains("id=b", "next=null");
		assertThat(list(ShowEntries.VALUES, "failed", null).getBody().toString()).contains("SECRET", "next=null");
		assertThat(web(ShowEntries.KEYS).look(null, CLUSTER, "changes", null, null, null, null).getBody().toString())
			.contains("tick")
			.doesNotContain(TaskKeys.SIGNAL);

		long token = tasks.find("mail", "b").orElseThrow().history().get(0).token();
		assertThat(web(ShowEntries.NONE).control(null, CLUSTER, "tasks", "stop", "mail", "b", null, token).getStatus())
			.isEqualTo(403);
		assertThat(List.of(control("put", "b", token), control("stop", "", token), control("stop", "b", token + 1),
				control("stop", "b", token)))
			.containsExactly(404, 400, 409, 200);
		await().until(() -> tasks.find("mail", "b").orElseThrow().state() == TaskInfo.State.FAILED);
		assertThat(control("retry", "b", token)).isEqualTo(200);
		await().until(() -> tasks.find("mail", "b").orElseThrow().state() == TaskInfo.State.RUNNING);
		assertThat(List.of(control("cancel", "b", token), control("cancel", "b", 0))).containsExactly(409, 200);
		assertThat(tasks.find("mail", "b")).isEmpty();
	}

	@Test
	void hangingTaskIsReportedUntilItsRunEndsEvenIfTheTaskIsReplaced() {
		ClusterTasks tasks = start().getBean(ClusterTasks.class);
		MeterRegistry meters = new SimpleMeterRegistry();
		new ClusterMetrics(List.of(this.parts), null).bindTo(meters);
		TimeGauge running = meters.get("submarine.cluster.handlers.running").tag("type", "shop/mail").timeGauge();
		assertThat(running.value()).isZero();
		long before = System.nanoTime();
		tasks.enqueue(Task.of("mail", "hang").id("a").group("alice"));
		await().until(() -> running.value() > 0);
		long started = System.nanoTime();
		tasks.put(Task.of("mail", "send").id("a").group("alice"));
		double minimum = (double) (System.nanoTime() - started);
		assertThat(running.value(TimeUnit.NANOSECONDS)).isBetween(minimum, (double) (System.nanoTime() - before));
		tasks.cancel("mail", "a");
		await().until(() -> running.value() == 0);
	}

	@Test
	void handlerContinuesTheTraceOfTheCallThatEnqueuedItsTask() {
		ConfigurableApplicationContext context = start();
		TestTracer tracer = context.getBean(TestTracer.class);
		context.getBean(ClusterTasks.class).enqueue(Task.of("mail", "fail"));
		this.parts.cluster().metadata().commit(Transaction.create().thenEnqueue(Task.of("mail", "send")));
		await().untilAsserted(() -> assertThat(tracer.spans("shop/mail process"))
			.extracting(MutableSpan::parentId, (span) -> span.tag("outcome"))
			.containsExactlyInAnyOrder(tuple(tracer.spans("shop/mail enqueue").get(0).id(), "ERROR"),
					tuple(tracer.spans("cluster commit").get(0).id(), "SUCCESS")));

		List<TaskEdit> outbox = new ArrayList<>();
		ClusterClient client = mock(ClusterClient.class);
		given(client.cluster()).willReturn(CLUSTER);
		new ObservedClient(client, tracer.registry())
			.store(TaskEdit.newBuilder().setKey(TaskKeys.of("later", "1")).build(), outbox::add);
		assertThat(outbox.get(0).getHeadersList())
			.anyMatch((header) -> header.getValue().contains(tracer.spans("later enqueue").get(0).id()));
	}

	private ConfigurableApplicationContext start() {
		ConfigurableApplicationContext context = this.instances.start(Work.class, NAME);
		ClusterInstance instance = context.getBean(ClusterInstance.class);
		this.parts = ClusterParts.of(instance, List.of(instance));
		return context;
	}

	private ClusterEndpointWebExtension web(ShowEntries shown) {
		return new ClusterEndpointWebExtension(new ClusterEndpoint(List.of(this.parts), shown, null), true, Map::of,
				new EndpointAccess(List.of(), () -> false));
	}

	private WebEndpointResponse<Object> list(ShowEntries shown, String state, String after) {
		return web(shown).tasks(null, CLUSTER, "tasks", state, "shop/mail", 1, after);
	}

	private int control(String action, String id, long token) {
		return web(ShowEntries.KEYS).control(null, CLUSTER, "tasks", action, "shop/mail", id, null, token).getStatus();
	}

	static class Work {

		@Bean
		static TestTracer tracer() {
			return new TestTracer();
		}

		@Bean
		static ObservationRegistry observations(TestTracer tracer) {
			return tracer.registry();
		}

		@TaskHandler(value = "mail", maxRetries = 0)
		void mail(String what) throws InterruptedException {
			if (what.equals("fail")) {
				throw new IllegalStateException("SECRET");
			}
			new CountDownLatch(what.equals("hang") ? 1 : 0).await();
		}

	}

}
