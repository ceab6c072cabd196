package io.submarine.cluster.ecosystem;

import java.time.Duration;

import jakarta.servlet.http.HttpSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.mock.web.MockHttpSession;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.annotation.RegisteredOAuth2AuthorizedClient;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.MvcResult;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.security.config.Customizer.withDefaults;
import static org.springframework.security.test.web.servlet.request.SecurityMockMvcRequestBuilders.formLogin;
import static org.springframework.security.test.web.servlet.request.SecurityMockMvcRequestPostProcessors.csrf;
import static org.springframework.security.test.web.servlet.request.SecurityMockMvcRequestPostProcessors.oauth2Client;
import static org.springframework.security.test.web.servlet.request.SecurityMockMvcRequestPostProcessors.user;
import static org.springframework.security.test.web.servlet.response.SecurityMockMvcResultMatchers.authenticated;
import static org.springframework.security.test.web.servlet.response.SecurityMockMvcResultMatchers.unauthenticated;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.content;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.request;

/**
 * Verifies that MockMvc tests written for container sessions or for another Spring
 * Session store keep working.
 */
@SpringBootTest(classes = { MockMvcSessionTests.Application.class, LanguageController.class },
		webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
		properties = { "server.address=127.0.0.1", "submarine.cluster.operation-timeout=30s",
				"spring.security.oauth2.client.registration.github.client-id=shop" })
@AutoConfigureMockMvc
@DirtiesContext
class MockMvcSessionTests {

	@Autowired
	private MockMvc mvc;

	@Autowired
	private FindByIndexNameSessionRepository<?> sessions;

	@Test
	void controllerSeesSessionAttributesSetThroughMockMvc() throws Exception {
		Object notSerializable = new Object();
		this.mvc.perform(get("/cart").sessionAttr("cart", notSerializable))
			.andExpect(content().string(notSerializable.toString()));
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void sessionCanBeReusedThroughEitherMockHttpSessionOrTheCookie(boolean mockUser) throws Exception {
		MvcResult first = this.mvc
			.perform(post("/cart").with(csrf()).with(mockUser ? user("alice") : (request) -> request))
			.andExpect(request().sessionAttribute("cart", "tea"))
			.andReturn();
		this.mvc.perform(get("/cart").session((MockHttpSession) first.getRequest().getSession()))
			.andExpect(content().string("tea"));
		this.mvc.perform(get("/cart").with(user("alice")).cookie(first.getResponse().getCookie("SESSION")))
			.andExpect(content().string("tea"));
	}

	@Test
	void maximumSessionsAndLogoutApplyToMockSessions() throws Exception {
		MockHttpSession first = logIn();
		this.mvc.perform(get("/cart").session(first)).andExpect(authenticated());
		MockHttpSession second = logIn();
		this.mvc.perform(get("/cart").session(first)).andExpect(unauthenticated());
		assertThat(this.sessions.findByPrincipalName("bob")).containsOnlyKeys(second.getId());
		this.mvc.perform(post("/logout").with(csrf()).session(second));
		assertThat(second.isInvalid()).isTrue();
		assertThat(this.sessions.findByPrincipalName("bob")).isEmpty();
	}

	private MockHttpSession logIn() throws Exception {
		return (MockHttpSession) this.mvc.perform(formLogin().user("bob"))
			.andExpect(authenticated())
			.andReturn()
			.getRequest()
			.getSession();
	}

	@Test
	void exampleOfTheSessionsGuideStoresItsAttributeInTheCluster() throws Exception {
		MvcResult result = this.mvc.perform(post("/language").param("language", "fr").with(csrf())).andReturn();
		String id = result.getRequest().getSession().getId();
		assertThat(this.sessions.findById(id).<String>getAttribute("language")).isEqualTo("fr");
	}

	@Test
	void authorizedClientCanBeMocked() throws Exception {
		this.mvc.perform(get("/token").with(oauth2Client("github"))).andExpect(content().string("access-token"));
	}

	@Test
	void realHttpRequestStillGetsASpringSessionCookie(@LocalServerPort int port) {
		WebTestClient.bindToServer(new JdkClientHttpConnector())
			.responseTimeout(Duration.ofSeconds(60))
			.build()
			.get()
			.uri("http://127.0.0.1:" + port + "/cart")
			.exchange()
			.expectCookie()
			.exists("SESSION");
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@RestController
	static class Application {

		@Bean
		SecurityFilterChain security(HttpSecurity http) {
			return http.sessionManagement((sessions) -> sessions.maximumSessions(1)).formLogin(withDefaults()).build();
		}

		@Bean
		UserDetailsService users() {
			return AbstractLoginTests::user;
		}

		@GetMapping("/cart")
		String cart(HttpSession session) {
			return String.valueOf(session.getAttribute("cart"));
		}

		@PostMapping("/cart")
		void add(HttpSession session) {
			session.setAttribute("cart", "tea");
		}

		@GetMapping("/token")
		String token(@RegisteredOAuth2AuthorizedClient("github") OAuth2AuthorizedClient client) {
			return client.getAccessToken().getTokenValue();
		}

	}

}
