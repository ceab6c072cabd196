package io.submarine.examples.training;

import java.util.List;

import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskContext;
import io.submarine.cluster.task.TaskHandler;

import org.springframework.stereotype.Service;

/** Stores experiments and schedules, and trains the experiments that are due. */
@Service
class TrainingQueue {

	private final ClusterMetadataTemplate metadata;

	private final ClusterTasks tasks;

	private final Trainer trainer;

	TrainingQueue(ClusterMetadataTemplate metadata, ClusterTasks tasks, Trainer trainer) {
		this.metadata = metadata;
		this.tasks = tasks;
		this.trainer = trainer;
	}

	/** Stores an experiment and its task atomically, unless the experiment exists. */
	void submit(Experiment experiment) {
		Task task = Task.of("train", experiment.key()).id(experiment.id()).group(experiment.user());
		try {
			this.metadata.commit(Transaction.when(experiment.key())
				.isAbsent()
				.thenPut(experiment.key(), experiment)
				.thenEnqueue(task));
		}
		catch (ConditionFailedException ex) {
			// An earlier attempt has already stored the experiment and its task.
		}
	}

	List<Experiment> list(String user) {
		return this.metadata.list(Experiment.prefix(user), Experiment.class).values();
	}

	/** Continues from the stored progress, so that a crash costs at most one epoch. */
	@TaskHandler(value = "train", maxPerGroup = 2, maxRetries = 3, timeout = "6h")
	void train(String key, TaskContext context) throws InterruptedException {
		Experiment experiment = this.metadata.get(key, Experiment.class).orElseThrow();
		while (experiment.completed() < experiment.epochs()) {
			this.trainer.trainNextEpoch(experiment);
			experiment = experiment.afterEpoch();
			// The commit fails if another worker has taken over in the meantime.
			this.metadata.commit(Transaction.when(context.lock().key()).isPresent().thenPut(key, experiment));
		}
	}

	void schedule(String user, int epochs, JobSchedule schedule) {
		this.tasks.put(Task.of("nightly", epochs).id(user).every(schedule));
	}

	void unschedule(String user) {
		this.tasks.cancel("nightly", user);
	}

	/** All attempts have the same planned time, so a retry submits nothing new. */
	@TaskHandler("nightly")
	void submitNightly(int epochs, TaskContext context) {
		String user = context.id();
		submit(new Experiment(user, user + "-" + context.planned(), epochs, 0));
	}

}
