package io.submarine.cluster.integration.boot;

import io.submarine.cluster.metadata.ClusterMetadataOperations;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The application that Spring Boot processes ahead of time. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class ProcessedApplication {

	public static void main(String[] arguments) {
		SpringApplication.run(ProcessedApplication.class, arguments);
	}

	@Bean
	Farewell farewell(ObjectProvider<ClusterMetadataOperations> metadata) {
		return new Farewell(metadata);
	}

	/** Created before the cluster's beans and therefore destroyed after them. */
	record Farewell(ObjectProvider<ClusterMetadataOperations> metadata) implements DisposableBean {

		/** Printed after the bean has written to the cluster during its destruction. */
		static final String SAID = "stored while beans are destroyed";

		@Override
		public void destroy() {
			this.metadata.getObject().put("farewell", "bye");
			System.out.println(SAID);
		}

	}

}
