package io.submarine.examples.training;

/**
 * An experiment and its progress. It is stored separately from its task, because the
 * cluster deletes a task that has succeeded.
 *
 * @param user the owner
 * @param id an ID that is unique among all users
 * @param epochs the number of epochs to train
 * @param completed the number of epochs that have been trained
 */
record Experiment(String user, String id, int epochs, int completed) {

	static String prefix(String user) {
		return "experiments/" + user + "/";
	}

	String key() {
		return prefix(this.user) + this.id;
	}

	Experiment afterEpoch() {
		return new Experiment(this.user, this.id, this.epochs, this.completed + 1);
	}

}
