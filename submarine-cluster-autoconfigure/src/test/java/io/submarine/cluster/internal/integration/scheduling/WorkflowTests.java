package io.submarine.cluster.internal.integration.scheduling;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.ClusterWorkflows;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskContext;
import io.submarine.cluster.task.TaskFailureHandler;
import io.submarine.cluster.task.TaskFilter;
import io.submarine.cluster.task.TaskHandler;
import io.submarine.cluster.task.TaskInfo;
import io.submarine.cluster.task.WaitReason.Cause;
import io.submarine.cluster.task.Workflow;
import io.submarine.cluster.task.WorkflowInfo.State;
import io.submarine.cluster.task.WorkflowInfo.Step;
import io.submarine.cluster.task.WorkflowInfo;
import io.submarine.cluster.testing.InBothModes;
import io.submarine.cluster.testing.Instances;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

import static io.submarine.cluster.testing.Instances.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.tuple;

@Tag("server")
@InBothModes
class WorkflowTests {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	@RegisterExtension
	final Instances instances = new Instances(ClusterSchedulingAutoConfiguration.class, ClassUtils
		.resolveClassName("io.submarine.cluster.internal.integration.outbox.OutboxAutoConfiguration", null));

	private ConfigurableApplicationContext context;

	private ClusterWorkflows workflows;

	private ClusterTasks tasks;

	private Handlers handlers;

	@BeforeEach
	void start() {
		this.context = this.instances.start(Handlers.class, "spring.application.name=ml");
		this.workflows = this.context.getBean(ClusterWorkflows.class);
		this.tasks = this.context.getBean(ClusterTasks.class);
		this.handlers = this.context.getBean(Handlers.class);
	}

	private WorkflowInfo finish(String id) {
		return this.workflows.await(id, LIMIT).orElseThrow();
	}

	private WorkflowInfo run(Workflow workflow) {
		return finish(this.workflows.start(workflow));
	}

	private static Task train(String name, double score) {
		return Task.of("train", new Variant(name, score)).id(name).group("acme");
	}

	private static Workflow pipeline(Task... variants) {
		return Workflow.of(Task.of("vendor", "prepare").group("acme"))
			.then(variants)
			.then(Task.of("evaluate", "acme").id("best"))
			.then(Task.of("vendor", "publish").group("acme"));
	}

	@Test
	void pipelineRunsItsStagesInOrderAndAnyInstanceSeesTheResults() {
		ClusterWorkflows web = this.instances.start(Object.class, "spring.application.name=ml")
			.getBean(ClusterWorkflows.class);
		String id = web.start(pipeline(train("small", 0.7), train("large", 0.9), train("tiny", 0.2)));
		WorkflowInfo done = web.await(id, LIMIT).orElseThrow();
		assertThat(done).returns(State.SUCCEEDED, WorkflowInfo::state).returns(4, WorkflowInfo::stages);
		assertThat(done.ended()).isNotNull();
		assertThat(done.tasks()).extracting(Step::stage).containsExactly(1, 2, 2, 2, 3, 4);
		assertThat(done.tasks()).extracting(Step::state).containsOnly(Step.State.SUCCEEDED);
		assertThat(this.handlers.seen).hasSize(6)
			.startsWith("prepare")
			.contains(id + "/small", id + "/large", id + "/tiny")
			.endsWith("evaluate " + id, "publish");
		assertThat(web.results(id, "train", Double.class)).containsExactly(entry("small", 0.7), entry("large", 0.9),
				entry("tiny", 0.2));
		assertThat(web.results(id, "evaluate", String.class)).containsExactly(entry("best", "large"));
		assertThat(web.results(id, "vendor", String.class)).isEmpty();
		assertThatExceptionOfType(ReadFailedException.class)
			.isThrownBy(() -> web.results(id, "evaluate", Double.class));
		assertThat(this.tasks.list("train")).isEmpty();
	}

	@Test
	void tasksThatASuccessfulRunAddsJoinItsStage() {
		WorkflowInfo done = run(
				Workflow.of(Task.of("search", List.of("a", "bb"))).then(Task.of("evaluate", "x").id("best")));
		assertThat(done.tasks()).extracting(Step::id, Step::stage)
			.containsExactly(tuple("#1", 1), tuple("a", 1), tuple("bb", 1), tuple("best", 2));
		assertThat(this.workflows.results(done.id(), "evaluate", String.class)).containsValue("bb");

		WorkflowInfo twice = run(Workflow.of(Task.of("search", List.of("a"))).then(train("a", 2)));
		assertThat(twice.state()).isEqualTo(State.FAILED);
		assertThat(twice.tasks()).hasSize(2);
		assertThat(twice.tasks().getFirst().lastRun().message()).contains("already has a task");

		this.tasks.enqueue(Task.of("search", List.of("a")).id("alone"));
		assertThat(await().until(() -> this.tasks.find("search", "alone").orElseThrow().lastFailure(), Objects::nonNull)
			.failure()).isEqualTo(IllegalStateException.class.getName());
	}

	@Test
	void failedWorkflowCallsTheFailureHandlerAndARetryRepeatsOnlyTheFailedTask() {
		this.handlers.broken.add("large");
		WorkflowInfo failed = run(pipeline(train("small", 0.7), train("large", 0.9)).id("job"));
		assertThat(failed).returns(State.FAILED, WorkflowInfo::state).returns(2, WorkflowInfo::stage);
		assertThat(failed.tasks()).extracting(Step::state)
			.containsExactly(Step.State.SUCCEEDED, Step.State.SUCCEEDED, Step.State.FAILED, Step.State.WAITING,
					Step.State.WAITING);
		assertThat(failed.tasks().getLast().waitReason().cause()).isEqualTo(Cause.STAGE);
		await().untilAsserted(() -> assertThat(this.handlers.failures).containsExactly("job job job/large"));

		this.handlers.broken.clear();
		this.handlers.seen.clear();
		this.workflows.retry("job");
		assertThat(finish("job").state()).isEqualTo(State.SUCCEEDED);
		assertThat(this.handlers.seen).containsExactly("job/large", "evaluate job", "publish");
	}

	@Test
	void cancelInterruptsAndIsFinalUntilTheWorkflowIsDeleted() {
		Workflow workflow = Workflow.of(train("a", 1))
			.then(Task.of("endless", "x"))
			.then(Task.of("vendor", "publish"))
			.id("job");
		this.workflows.start(workflow);
		await().until(() -> this.handlers.seen.contains("started"));
		assertThat(this.workflows.await("job", Duration.ofMillis(50)).orElseThrow().state()).isEqualTo(State.RUNNING);
		CompletableFuture<WorkflowInfo> waiting = CompletableFuture.supplyAsync(() -> finish("job"),
				Thread::startVirtualThread);
		this.workflows.cancel("job");
		assertThat(waiting.join().state()).isEqualTo(State.CANCELED);
		await().until(() -> this.handlers.seen.contains("interrupted"));
		assertThat(run(workflow).state()).isEqualTo(State.CANCELED);
		assertThat(this.workflows.results("job", "train", Double.class)).containsOnlyKeys("a");

		this.workflows.delete("job");
		assertThat(this.workflows.find("job")).isEmpty();
		assertThat(this.workflows.await("job", LIMIT)).isEmpty();
		assertThat(run(Workflow.of(train("b", 1)).id("job")).state()).isEqualTo(State.SUCCEEDED);
		assertThat(this.workflows.results("job", "train", Double.class)).containsOnlyKeys("b");
		assertThat(this.handlers.seen).containsExactly("job/a", "started", "interrupted", "job/b");
		assertThat(this.handlers.failures).isEmpty();
	}

	private static Task returning(String kind) {
		return Task.of("result", kind).id(kind);
	}

	@Test
	void resultIsTheValueOfAFutureOrPublisher() {
		WorkflowInfo done = run(Workflow
			.of(Stream.of("future", "mono", "optional", "flux", "flow", "empty flux", "empty mono", "empty optional")
				.map(WorkflowTests::returning)
				.toList()));
		assertThat(done.state()).isEqualTo(State.SUCCEEDED);
		assertThat(this.workflows.results(done.id(), "result", Object.class)).isEqualTo(Map.of("future", 1, "mono", 2,
				"optional", 3, "flux", List.of(4), "flow", List.of(5, 6), "empty flux", List.of()));
	}

	@Test
	void resultThatCannotBeStoredFailsItsTaskFinallyButIsIgnoredOutsideAWorkflow() {
		List<Task> all = Stream.of("large", "unserializable", "many").map(WorkflowTests::returning).toList();
		assertThat(run(Workflow.of(all)).tasks()).hasSize(3).allSatisfy((step) -> {
			assertThat(step.state()).isEqualTo(Step.State.FAILED);
			assertThat(step.lastRun().attempt()).isOne();
			assertThat(step.lastRun().message()).containsAnyOf("result", "return value");
		});
		all.forEach(this.tasks::enqueue);
		await().until(() -> all.stream().allMatch((task) -> this.tasks.find("result", task.id()).isEmpty()));
	}

	@Test
	void invalidWorkflowIsRejectedAndStoresNothing() {
		Workflow valid = Workflow.of(Task.of("vendor", "prepare")).id("job");
		for (Workflow invalid : List.of(Workflow.of().id("job"), valid.then(train("a", 1)).then(train("a", 2)),
				valid.then(train("a", 1).every(JobSchedule.fixedRate(Duration.ofHours(1)))),
				valid.then(Collections.nCopies(1_000, Task.of("vendor", "x"))),
				valid.then(Collections.nCopies(9, Task.of("vendor", new byte[1 << 20]))),
				valid.then(Task.of("vendor", new Lossy(7))), valid.then(Task.of("line\nbreak", "x")), valid.id(""),
				valid.id("x".repeat(600)))) {
			assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> this.workflows.start(invalid))
				.extracting(NotAppliedException::reason)
				.isIn(Reason.INVALID_REQUEST, Reason.LIMIT_EXCEEDED);
		}
		assertThat(this.workflows.find("job")).isEmpty();
		assertThat(this.tasks.list("vendor")).isEmpty();
		assertThat(this.handlers.seen).isEmpty();
	}

	@Test
	void workflowOfATransactionExistsAtOnceIfAndOnlyIfTheTransactionCommits() {
		TransactionTemplate transactions = new TransactionTemplate(
				this.context.getBean(PlatformTransactionManager.class));
		transactions.executeWithoutResult((status) -> {
			this.workflows.start(pipeline(train("a", 1)).id("rolled back"));
			this.workflows.immediately().start(Workflow.of(train("a", 1)).id("immediate"));
			status.setRollbackOnly();
		});
		assertThat(this.workflows.find("rolled back")).isEmpty();
		assertThat(this.workflows.await("rolled back", LIMIT)).isEmpty();
		assertThat(finish("immediate").state()).isEqualTo(State.SUCCEEDED);

		String found = transactions.execute((status) -> this.workflows.start(Workflow.of(Task.of("unhandled", "x"))));
		assertThat(this.workflows.find(found)).isPresent();
		String awaited = transactions.execute((status) -> this.workflows.start(pipeline(train("a", 1))));
		assertThat(finish(awaited).state()).isEqualTo(State.SUCCEEDED);
		assertThat(this.handlers.seen).containsOnlyOnce("prepare");

		transactions.executeWithoutResult((status) -> {
			this.workflows.delete(found);
			status.setRollbackOnly();
		});
		transactions.executeWithoutResult((status) -> this.workflows.cancel(found));
		assertThat(this.workflows.find(found).orElseThrow().state()).isEqualTo(State.CANCELED);
	}

	@Test
	void operationsOfTasksReachATaskOfAWorkflowByItsFullId() {
		this.tasks.pause("train");
		this.workflows.start(Workflow.of(train("a", 1)).then(train("b", 1)).id("job"));
		assertThat(this.tasks.find("train", "job/a").orElseThrow().workflowId()).isEqualTo("job");
		assertThat(this.tasks.whyWaiting("train", "job/a").orElseThrow().cause()).isEqualTo(Cause.TYPE_PAUSED);
		this.tasks.pause("train", "job/b");
		this.tasks.resume("train");
		await().until(() -> this.workflows.find("job").orElseThrow().stage() == 2);
		assertThat(this.tasks.whyWaiting("train", "job/b").orElseThrow().cause()).isEqualTo(Cause.PAUSED);
		assertThat(this.tasks.cancelAll(TaskFilter.of("train"))).isOne();
		assertThat(finish("job").state()).isEqualTo(State.CANCELED);
	}

	record Variant(String name, double score) {
	}

	/** Has a field that its JSON would lose. */
	static class Lossy {

		final int hidden;

		Lossy(int hidden) {
			this.hidden = hidden;
		}

	}

	static class Handlers {

		final List<String> seen = new CopyOnWriteArrayList<>();

		final List<String> failures = new CopyOnWriteArrayList<>();

		final Set<String> broken = ConcurrentHashMap.newKeySet();

		@Bean
		JdbcTransactionManager transactionManager() {
			return new JdbcTransactionManager(
					new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"));
		}

		@TaskHandler(value = "vendor", rate = "5/1s")
		void call(String action) {
			this.seen.add(action);
		}

		@TaskHandler(value = "train", maxRetries = 0)
		double train(Variant variant, TaskContext context) {
			this.seen.add(context.id());
			Assert.state(!this.broken.contains(variant.name()), "The training has diverged");
			return variant.score();
		}

		@TaskHandler("evaluate")
		String best(TaskContext context) {
			this.seen.add("evaluate " + context.workflowId());
			return Collections.max(context.results("train", Double.class).entrySet(), Map.Entry.comparingByValue())
				.getKey();
		}

		@TaskHandler(value = "search", backOff = "10ms")
		void search(List<String> names, TaskContext context) {
			names.forEach((name) -> context.add(WorkflowTests.train(name, name.length())));
			Assert.state(context.attempt() > 1, "The tasks of the first attempt must be discarded");
		}

		@TaskHandler("endless")
		void endless() {
			this.seen.add("started");
			try {
				new CountDownLatch(1).await();
			}
			catch (InterruptedException ex) {
				this.seen.add("interrupted");
			}
		}

		@TaskHandler("result")
		Object result(String kind) {
			return switch (kind) {
				case "future" -> CompletableFuture.supplyAsync(() -> 1, Thread::startVirtualThread);
				case "mono" -> Mono.just(2).delayElement(Duration.ofMillis(10));
				case "optional" -> Optional.of(3);
				case "flux" -> Flux.just(4);
				case "flow" -> JdkFlowAdapter.publisherToFlowPublisher(Flux.just(5, 6));
				case "empty flux" -> Flux.empty();
				case "empty mono" -> Mono.empty();
				case "empty optional" -> Optional.empty();
				case "large" -> "x".repeat(64 << 10);
				case "many" -> Flux.range(0, 100_000);
				default -> new Lossy(7);
			};
		}

		@TaskFailureHandler({ "vendor", "train", "evaluate", "endless" })
		void failed(TaskContext context, TaskInfo task) {
			this.failures.add(context.workflowId() + " " + task.workflowId() + " " + task.id());
		}

	}

}
