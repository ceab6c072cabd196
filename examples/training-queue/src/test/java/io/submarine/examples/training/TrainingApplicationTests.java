package io.submarine.examples.training;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.TaskInfo;
import io.submarine.cluster.test.ApplicationInstance;
import io.submarine.cluster.test.TestCluster;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Runs three instances, whose epochs last until the test lets them finish. */
class TrainingApplicationTests {

	private final List<Epoch> started = new CopyOnWriteArrayList<>();

	private final Semaphore finish = new Semaphore(0);

	private final RestClient http = RestClient.create();

	@RegisterExtension
	final TestCluster cluster = TestCluster.serverList(TrainingApplication.class)
		.properties("submarine.cluster.heartbeat-timeout=3s", "spring.lifecycle.timeout-per-shutdown-phase=2s")
		.initializer(this::replaceTrainer);

	@Test
	void eachUserRunsAtMostTwoExperiments() {
		this.cluster.running().forEach((instance) -> submit(instance, "alice", 1));
		submit(this.cluster.instance(0), "bob", 1);

		// Tasks start in order, so Bob's experiment has overtaken Alice's third one.
		await().untilAsserted(() -> assertThat(this.started).extracting(Epoch::user)
			.containsExactlyInAnyOrder("alice", "alice", "bob"));
		assertThat(tasks().list("train")).filteredOn((task) -> task.state() == TaskInfo.State.WAITING)
			.extracting(TaskInfo::group)
			.containsExactly("alice");

		this.finish.release(4);
		await().untilAsserted(() -> assertThat(completed(this.cluster.instance(1), "alice")).containsExactly(1, 1, 1));
	}

	@Test
	void experimentContinuesAfterItsWorkerCrashes() {
		submit(this.cluster.instance(0), "alice", 3);
		this.finish.release();
		await().until(() -> this.started.size() == 2);

		ConfigurableApplicationContext worker = this.started.get(1).worker();
		this.cluster.running().stream().filter((each) -> each.context().equals(worker)).findAny().orElseThrow().crash();
		this.finish.release(2);

		await().untilAsserted(() -> assertThat(completed(this.cluster.running().get(0), "alice")).containsExactly(3));
		assertThat(this.started).extracting(Epoch::number).containsExactly(1, 2, 2, 3);
	}

	@Test
	void scheduleOutlivesTheInstanceThatStoredIt() {
		ApplicationInstance survivor = this.cluster.instance(1);
		schedule(this.cluster.instance(0), "* * * * * *");
		this.cluster.instance(0).stop();
		int before = completed(survivor, "alice").size();
		this.finish.release(1000);
		await().untilAsserted(() -> assertThat(completed(survivor, "alice")).filteredOn((epochs) -> epochs == 2)
			.hasSizeGreaterThan(before));

		this.http.delete().uri(survivor.uri("/users/alice/schedule")).retrieve().toBodilessEntity();
		assertThat(tasks().find("nightly", "alice")).isEmpty();
		assertThatExceptionOfType(HttpClientErrorException.BadRequest.class)
			.isThrownBy(() -> schedule(survivor, "every night"));
	}

	private void submit(ApplicationInstance instance, String user, int epochs) {
		this.http.post()
			.uri(instance.uri("/users/" + user + "/experiments?epochs=" + epochs))
			.retrieve()
			.toBodilessEntity();
	}

	private void schedule(ApplicationInstance instance, String cron) {
		this.http.put()
			.uri(instance.uri("/users/alice/schedule") + "?epochs=2&cron={cron}", cron)
			.retrieve()
			.toBodilessEntity();
	}

	private List<Integer> completed(ApplicationInstance instance, String user) {
		Experiment[] experiments = this.http.get()
			.uri(instance.uri("/users/" + user + "/experiments"))
			.retrieve()
			.body(Experiment[].class);
		return List.of(experiments).stream().map(Experiment::completed).toList();
	}

	private ClusterTasks tasks() {
		return this.cluster.running().get(0).bean(ClusterTasks.class);
	}

	private void replaceTrainer(ConfigurableApplicationContext context) {
		Trainer controlled = new Trainer() {

			@Override
			void trainNextEpoch(Experiment experiment) throws InterruptedException {
				TrainingApplicationTests.this.started
					.add(new Epoch(experiment.user(), experiment.completed() + 1, context));
				TrainingApplicationTests.this.finish.acquire();
			}

		};
		((GenericApplicationContext) context).registerBean("controlledTrainer", Trainer.class, () -> controlled,
				(definition) -> definition.setPrimary(true));
	}

	/** Requests can fail while the servers elect a new Raft leader. */
	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60)).ignoreExceptions();
	}

	private record Epoch(String user, int number, ConfigurableApplicationContext worker) {
	}

}
