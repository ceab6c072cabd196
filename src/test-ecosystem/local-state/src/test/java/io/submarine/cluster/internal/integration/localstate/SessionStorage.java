package io.submarine.cluster.internal.integration.localstate;

import io.submarine.cluster.session.ClusterSessionRepository;

import org.springframework.boot.session.jdbc.autoconfigure.JdbcSessionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.session.SessionRepository;
import org.springframework.session.jdbc.JdbcIndexedSessionRepository;

import static org.assertj.core.api.Assertions.assertThat;

/** The session stores that the report recommends. */
enum SessionStorage {

	JDBC("spring.session.jdbc.initialize-schema=always"),

	CLUSTER("spring.autoconfigure.exclude=" + JdbcSessionAutoConfiguration.class.getName());

	final String property;

	SessionStorage(String property) {
		this.property = property;
	}

	void assertIsUsedBy(ApplicationContext application) {
		assertThat(application.getBean(SessionRepository.class))
			.isInstanceOf((this == JDBC) ? JdbcIndexedSessionRepository.class : ClusterSessionRepository.class);
	}

}
