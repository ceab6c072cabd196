package io.submarine.cluster.ecosystem;

import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.session.web.http.CookieSerializer;
import org.springframework.session.web.http.DefaultCookieSerializer;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.MvcResult;

import static org.springframework.security.test.web.servlet.request.SecurityMockMvcRequestPostProcessors.csrf;
import static org.springframework.security.test.web.servlet.request.SecurityMockMvcRequestPostProcessors.user;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.content;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.cookie;

/** Verifies that MockMvc tests receive the session cookie that the application reads. */
@SpringBootTest(classes = { MockMvcSessionTests.Application.class, MockMvcCookieTests.TwoSerializers.class },
		properties = { "submarine.cluster.operation-timeout=30s",
				"spring.security.oauth2.client.registration.github.client-id=shop" })
@AutoConfigureMockMvc
@DirtiesContext
class MockMvcCookieTests {

	@Test
	void beanNameSelectsOneOfSeveralCookieSerializers(@Autowired MockMvc mvc) throws Exception {
		MvcResult first = mvc.perform(post("/cart").with(csrf()).with(user("alice")))
			.andExpect(cookie().exists("SHOP"))
			.andReturn();
		mvc.perform(get("/cart").with(user("alice")).cookie(first.getResponse().getCookie("SHOP")))
			.andExpect(content().string("tea"));
	}

	@Configuration(proxyBeanMethods = false)
	static class TwoSerializers {

		@Bean
		CookieSerializer cookieSerializer() {
			DefaultCookieSerializer serializer = new DefaultCookieSerializer();
			serializer.setCookieName("SHOP");
			return serializer;
		}

		@Bean
		CookieSerializer otherSerializer() {
			return new DefaultCookieSerializer();
		}

	}

}
