package io.submarine.sample;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;

/**
 * A small version of the Submarine Workbench notebook. The same application runs either
 * as a notebook server or, with the {@code interpreter} profile, as an interpreter that
 * executes the code of notes.
 */
// DatabaseConfiguration enables the data source if one is configured.
@SpringBootApplication(exclude = DataSourceAutoConfiguration.class)
public class SampleApplication {

	public static void main(String[] args) {
		SpringApplication application = new SpringApplication(SampleApplication.class);
		application.addInitializers((context) -> FallbackAddress.apply(context.getEnvironment()));
		application.run(args);
	}

}
