package io.submarine.examples.training;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.stereotype.Component;

/** Stands in for the training of a model, and takes one second for each epoch. */
@Component
class Trainer {

	private static final Logger logger = LoggerFactory.getLogger(Trainer.class);

	void trainNextEpoch(Experiment experiment) throws InterruptedException {
		logger.info("Training epoch {} of {} for {}", experiment.completed() + 1, experiment.epochs(),
				experiment.key());
		Thread.sleep(1000);
	}

}
