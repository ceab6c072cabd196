package io.submarine.cluster.integration.boot;

import io.submarine.cluster.metadata.ClusterMetadataOperations;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.devtools.restart.Restarter;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/**
 * Writes an entry, triggers a DevTools restart as a class change would, and then reads
 * the entry back.
 */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class RestartedMain {

	/** Printed after the restart, followed by the entry's text. */
	static final String DONE = "started again, and knows ";

	public static void main(String[] arguments) {
		ConfigurableApplicationContext context = SpringApplication.run(RestartedMain.class, arguments);
		ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
		Note note = metadata.get("note", Note.class).orElse(null);
		if (note == null) {
			metadata.put("note", new Note("what it wrote"));
			new Thread(() -> Restarter.getInstance().restart()).start();
		}
		else {
			System.out.println(DONE + note.text());
			System.exit(0);
		}
	}

	/** An application class that DevTools reloads during a restart. */
	record Note(String text) {

	}

}
