package io.submarine.cluster.internal.integration.security;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.submarine.cluster.internal.integration.session.StoredAttributes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.oauth2.client.OAuth2AuthorizationContext;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.core.AuthorizationGrantType;
import org.springframework.security.oauth2.core.OAuth2AccessToken;
import org.springframework.security.oauth2.core.OAuth2AccessToken.TokenType;
import org.springframework.security.oauth2.core.OAuth2RefreshToken;
import org.springframework.session.MapSession;
import org.springframework.session.Session;

import static org.assertj.core.api.Assertions.assertThat;

class LockedRefreshTests {

	private static final ClientRegistration REGISTRATION = ClientRegistration.withRegistrationId("shop")
		.authorizationGrantType(AuthorizationGrantType.AUTHORIZATION_CODE)
		.clientId("shop")
		.redirectUri("{baseUrl}/login")
		.authorizationUri("https://login.invalid/authorize")
		.tokenUri("https://login.invalid/token")
		.build();

	private static final StoredAttributes.Key KEY = new StoredAttributes.Key("session", "alice", "alice", 0, "tokens");

	private final Store store = new Store();

	@Test
	void requestThatGetsTheLockAtOnceAfterARefreshUsesTheNewTokens() {
		this.store.session.setAttribute(KEY.name(), SessionTokens.of(client("old", Instant.EPOCH), "alice").encode());
		List<String> usedRefreshTokens = new ArrayList<>();
		LockedRefresh refresh = new LockedRefresh((context) -> {
			OAuth2AuthorizedClient expired = Objects.requireNonNull(context.getAuthorizedClient());
			usedRefreshTokens.add(Objects.requireNonNull(expired.getRefreshToken()).getTokenValue());
			return client("new-" + usedRefreshTokens.size(), Instant.now());
		}, RequestTokens.DEFAULT_CLOCK_SKEW);

		List<String> accessTokens = new ArrayList<>();
		for (OAuth2AuthorizationContext request : Stream.generate(this::request).limit(2).toList()) {
			this.store.waiting.add(() -> accessTokens
				.add(Objects.requireNonNull(refresh.authorize(request)).getAccessToken().getTokenValue()));
		}
		this.store.handOverTheLock();
		assertThat(usedRefreshTokens).containsExactly("old");
		assertThat(accessTokens).containsExactly("new-1", "new-1");
	}

	private OAuth2AuthorizationContext request() {
		RequestTokens tokens = new RequestTokens(this.store, KEY, this.store.session.getAttribute(KEY.name()), (_) -> {
		});
		return OAuth2AuthorizationContext.withAuthorizedClient(tokens.load(REGISTRATION).join().orElseThrow())
			.principal(new TestingAuthenticationToken("alice", "password"))
			.build();
	}

	private static OAuth2AuthorizedClient client(String token, Instant issued) {
		return new OAuth2AuthorizedClient(REGISTRATION, "alice",
				new OAuth2AccessToken(TokenType.BEARER, token, issued, issued.plus(Duration.ofHours(1))),
				new OAuth2RefreshToken(token, issued));
	}

	/** Runs a waiting request to its end in the moment in which the lock is released. */
	private static final class Store implements StoredAttributes {

		final MapSession session = new MapSession();

		final Queue<Runnable> waiting = new ArrayDeque<>();

		@Override
		public @Nullable Object read(Key key, Supplier<@Nullable Object> requestCopy) {
			return requestCopy.get();
		}

		@Override
		public CompletableFuture<Optional<Session>> update(Key key, UnaryOperator<Optional<Object>> change) {
			this.session.setAttribute(key.name(),
					change.apply(Optional.ofNullable(this.session.getAttribute(key.name()))).orElse(null));
			return CompletableFuture.completedFuture(Optional.of(new MapSession(this.session)));
		}

		@Override
		public CompletableFuture<Runnable> lock(Key key, Duration wait) {
			return CompletableFuture.completedFuture(this::handOverTheLock);
		}

		void handOverTheLock() {
			if (!this.waiting.isEmpty()) {
				this.waiting.remove().run();
			}
		}

	}

}
