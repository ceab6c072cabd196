package io.submarine.cluster.internal.integration.security;

import java.time.Duration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.security.oauth2.client.DelegatingOAuth2AuthorizedClientProvider;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientProvider;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientProviderBuilder;
import org.springframework.security.oauth2.client.web.DefaultOAuth2AuthorizedClientManager;
import org.springframework.security.oauth2.client.web.HttpSessionOAuth2AuthorizedClientRepository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

@ExtendWith(OutputCaptureExtension.class)
class LockedRefreshPostProcessorTests {

	private final OAuth2AuthorizedClientProvider custom = (context) -> null;

	@Test
	void customProviderIsLockedWithTheDefaultClockSkewAndCausesAWarning(CapturedOutput log) {
		assertThat(process(this.custom)).isEqualTo(new LockedRefresh(this.custom, Duration.ofSeconds(60)));
		await().untilAsserted(() -> assertThat(log).contains("Cannot determine when", "'shop'", "TokenRefreshLock"));
	}

	@Test
	void providerThatTheApplicationHasProtectedIsNotChanged() {
		OAuth2AuthorizedClientProvider locked = new LockedRefresh(this.custom, Duration.ofMinutes(5));
		assertThat(process(locked)).isSameAs(locked);
		OAuth2AuthorizedClientProvider combined = new DelegatingOAuth2AuthorizedClientProvider(locked,
				OAuth2AuthorizedClientProviderBuilder.builder().authorizationCode().build());
		assertThat(process(combined)).isSameAs(combined);
	}

	@Test
	void managerWithoutTheExpectedFieldCausesAWarning(CapturedOutput log) {
		assertThat(LockedRefreshPostProcessor.provider(new Object(), OAuth2AuthorizedClientProvider.class, "shop"))
			.isEmpty();
		await().untilAsserted(() -> assertThat(log).contains("Cannot add a cluster lock", "TokenRefreshLock"));
	}

	@Test
	void negativeClockSkewIsRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> new LockedRefresh(this.custom, Duration.ofSeconds(-1)));
	}

	private static OAuth2AuthorizedClientProvider process(OAuth2AuthorizedClientProvider provider) {
		DefaultOAuth2AuthorizedClientManager manager = new DefaultOAuth2AuthorizedClientManager((id) -> null,
				new HttpSessionOAuth2AuthorizedClientRepository());
		manager.setAuthorizedClientProvider(provider);
		new LockedRefreshPostProcessor().postProcessAfterInitialization(manager, "shop");
		return LockedRefreshPostProcessor.provider(manager, OAuth2AuthorizedClientProvider.class, "shop").orElseThrow();
	}

}
