package io.submarine.cluster.ecosystem;

import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.saml2.provider.service.web.authentication.Saml2WebSsoAuthenticationFilter;
import org.springframework.security.web.SecurityFilterChain;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class SamlCookieTests {

	@TempDir
	Path directory;

	@Test
	void warningIsLoggedOnlyIfSamlIsUsedWithoutASameSiteNoneCookie(CapturedOutput log) {
		run();
		run("saml=true", "server.servlet.session.cookie.same-site=none");
		assertThat(log).doesNotContain("uses SAML");
		run("saml=true");
		assertThat(log).contains("uses SAML", "SameSite=Lax", "server.servlet.session.cookie.same-site=none");
	}

	@Test
	void warningIsAlsoLoggedWithSpringSessionJdbc(CapturedOutput log) {
		run("saml=true", "spring.main.sources=" + JdbcTokenRefreshTests.Sessions.class.getName(),
				"sessions.url=jdbc:h2:mem:");
		assertThat(log).contains("uses SAML", "SameSite=Lax");
	}

	private void run(String... properties) {
		new SpringApplicationBuilder(Application.class).properties(properties)
			.properties("server.port=0", "server.address=127.0.0.1", "submarine.cluster.data-dir=" + this.directory)
			.run()
			.close();
	}

	@EnableAutoConfiguration
	static class Application {

		@Bean
		SecurityFilterChain security(HttpSecurity http, @Value("${saml:false}") boolean saml) {
			// Spring Security accepts this filter without a position only if it knows the
			// name.
			return (saml ? http.addFilter(new Saml2WebSsoAuthenticationFilter()) : http).build();
		}

	}

}
