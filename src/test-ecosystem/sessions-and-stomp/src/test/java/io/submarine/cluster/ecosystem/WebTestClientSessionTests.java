package io.submarine.cluster.ecosystem;

import java.time.Duration;

import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.annotation.RegisteredOAuth2AuthorizedClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.WebSession;

import static org.springframework.security.test.web.reactive.server.SecurityMockServerConfigurers.mockOidcLogin;
import static org.springframework.security.test.web.reactive.server.SecurityMockServerConfigurers.springSecurity;

@SpringBootTest(classes = WebTestClientSessionTests.Application.class,
		properties = { "spring.main.web-application-type=reactive", "submarine.cluster.operation-timeout=30s",
				"spring.security.oauth2.client.registration.github.client-id=shop" })
@DirtiesContext
class WebTestClientSessionTests {

	@Test
	void sessionAndMockOidcLoginWorkWithoutAWebServer(ApplicationContext context) {
		WebTestClient client = WebTestClient.bindToApplicationContext(context)
			.apply(springSecurity())
			.configureClient()
			.responseTimeout(Duration.ofSeconds(60))
			.build()
			.mutateWith(mockOidcLogin());
		String id = client.get()
			.uri("/visit")
			.exchange()
			.returnResult(String.class)
			.getResponseCookies()
			.getFirst("SESSION")
			.getValue();
		client.get().uri("/visit").cookie("SESSION", id).exchange().expectBody(String.class).isEqualTo("access-token");
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@RestController
	static class Application {

		@GetMapping("/visit")
		String visit(WebSession session, @RegisteredOAuth2AuthorizedClient OAuth2AuthorizedClient client) {
			return String.valueOf(session.getAttributes().put("previous", client.getAccessToken().getTokenValue()));
		}

	}

}
