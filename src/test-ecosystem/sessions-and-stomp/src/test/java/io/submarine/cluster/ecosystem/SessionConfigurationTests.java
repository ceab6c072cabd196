package io.submarine.cluster.ecosystem;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;

import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.session.ReactiveClusterSessionRepository;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.security.oauth2.client.InMemoryOAuth2AuthorizedClientService;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientService;
import org.springframework.security.oauth2.client.web.AuthenticatedPrincipalOAuth2AuthorizedClientRepository;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.web.server.session.DefaultWebSessionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

@ExtendWith(OutputCaptureExtension.class)
class SessionConfigurationTests {

	@TempDir
	Path directory;

	@Test
	void configuredTimeoutAndCustomSessionIdGeneratorAreUsed() {
		servlet().withPropertyValues("spring.session.timeout=2h")
			.withBean(SessionIdGenerator.class, () -> () -> "custom")
			.withBean(UserSessions.class)
			.run((context) -> {
				ClusterSessionRepository sessions = context.getBean(ClusterSessionRepository.class);
				Session session = sessions.createSession();
				session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "alice");
				sessions.save(session);
				assertThat(sessions.findById("custom").getMaxInactiveInterval()).hasHours(2);
				assertThatIllegalStateException().isThrownBy(() -> sessions.save(sessions.createSession()))
					.withMessageContaining("ID is in use");
				context.getBean(UserSessions.class).logOutEverywhere("alice");
				assertThat(sessions.findById("custom")).isNull();
			});
	}

	@Test
	void autoConfigurationBacksOffIfDisabledOrReplaced() {
		for (WebApplicationContextRunner runner : List.of(
				servlet().withPropertyValues("submarine.cluster.sessions.enabled=false"),
				servlet().withBean(MapSessionRepository.class, () -> new MapSessionRepository(new HashMap<>())))) {
			runner.run((context) -> assertThat(context).doesNotHaveBean(ClusterSessionRepository.class)
				.doesNotHaveBean(SessionRepositoryFilter.class)
				.doesNotHaveBean(SessionRegistry.class)
				.hasSingleBean(AuthenticatedPrincipalOAuth2AuthorizedClientRepository.class));
		}
	}

	@Test
	void autoConfigurationBacksOffForAWebSessionManager() {
		new ReactiveWebApplicationContextRunner().withUserConfiguration(Application.class)
			.withPropertyValues("submarine.cluster.data-dir=" + this.directory)
			.withBean("webSessionManager", DefaultWebSessionManager.class)
			.run((context) -> assertThat(context).doesNotHaveBean(ReactiveClusterSessionRepository.class));
	}

	@Test
	void securityBeansOfTheApplicationTakePrecedence() {
		servlet().withBean(SessionRegistry.class, SessionRegistryImpl::new)
			.withBean(OAuth2AuthorizedClientService.class,
					() -> new InMemoryOAuth2AuthorizedClientService((id) -> null))
			.run((context) -> assertThat(context).hasSingleBean(ClusterSessionRepository.class)
				.hasSingleBean(SessionRegistry.class)
				.hasSingleBean(AuthenticatedPrincipalOAuth2AuthorizedClientRepository.class));
	}

	@Test
	void beansThatInjectTheInMemoryOAuth2ClientServiceAreLogged(CapturedOutput output) {
		servlet().withBean("calendar", ServiceUser.class)
			.run((context) -> assertThat(output)
				.contains("The beans [calendar] use the in-memory OAuth2AuthorizedClientService"));
	}

	private WebApplicationContextRunner servlet() {
		// Without an embedded server, Spring Boot configures the sessions as for a WAR
		// file.
		return new WebApplicationContextRunner().withUserConfiguration(Application.class)
			.withPropertyValues("submarine.cluster.data-dir=" + this.directory,
					"submarine.cluster.operation-timeout=30s",
					"spring.security.oauth2.client.registration.github.client-id=shop");
	}

	record ServiceUser(OAuth2AuthorizedClientService service) {
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
