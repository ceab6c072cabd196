package io.submarine.examples.training;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/**
 * A queue of machine learning experiments. Every instance accepts experiments over HTTP,
 * and is also a worker that trains them.
 */
@SpringBootApplication
public class TrainingApplication {

	public static void main(String[] args) {
		SpringApplication.run(TrainingApplication.class, args);
	}

}
