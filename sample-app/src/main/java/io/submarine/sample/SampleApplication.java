package io.submarine.sample;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/**
 * A small version of the Submarine Workbench notebook. The same application runs either
 * as a notebook server or, with the {@code interpreter} profile, as an interpreter that
 * executes the code of notes.
 */
@SpringBootApplication
public class SampleApplication {

	public static void main(String[] args) {
		SpringApplication.run(SampleApplication.class, args);
	}

}
